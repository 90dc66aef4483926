using System.Text.Json.Serialization;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// What a draft of the topology newly needs of one node. Secrets are hidden, and interfaces have the names that they have on that node.
/// </summary>
/// <param name="Mounts">The draft's resources that mount something. A file below their directories may exist only while they run.</param>
public sealed record DraftCheck(IReadOnlyList<DraftGroup> Groups, IReadOnlyList<DraftNeed> Needs, IReadOnlyList<Resource> Mounts)
{
    public const string Verb = "check-draft";

    /// <value>Null: the node gets no new routed VIP, and the routing settings stay.</value>
    public DraftRoutes? Routes { get; init; }

    /// <value>The ping groups that are new or have other addresses; null: none.</value>
    public IReadOnlyList<DraftPing>? Pings { get; init; }

    /// <value>The real servers that are new or have another check; null: none. An agent before 0.4.0 ignores them.</value>
    public IReadOnlyList<DraftServer>? Servers { get; init; }

    /// <value>The conditions that are new or altered; null: none. An agent before 0.5.0 ignores them.</value>
    public IReadOnlyList<DraftCondition>? Conditions { get; init; }

    /// <value>Conditions and checks that are programs run too. A node accepts this only from a member that can sign revisions.</value>
    public bool? RunsPrograms { get; init; }
}

public sealed record DraftCondition(string Pointer, string Group, NodeCondition Condition)
{
    /// <summary>A node tries no more in one draft.</summary>
    public const int Most = 32;
}

/// <param name="Service">Without its real servers.</param>
public sealed record DraftServer(string Pointer, VirtualService Service, RealServer Server)
{
    /// <summary>A node checks no more in one draft.</summary>
    public const int Most = 32;
}

public sealed record DraftPing(string Pointer, IReadOnlyList<string> Addresses);

/// <param name="Vips">The addresses of the routed VIPs to check.</param>
public sealed record DraftRoutes(BgpRouting Routing, IReadOnlyList<string> Vips);

/// <param name="Pointer">JSON pointer of the group.</param>
/// <param name="Group">Its enabled resources and its constraints.</param>
public sealed record DraftGroup(string Pointer, Group Group, IReadOnlyList<DraftChange> Changes);

/// <summary>A resource that the node does not have in this form yet.</summary>
/// <param name="Index">Its position in the group.</param>
/// <param name="NewAddress">A VIP whose address is not in the current revision.</param>
/// <param name="NewNetwork">A VIP whose network no VIP of the current revision has on that interface.</param>
public sealed record DraftChange(int Index, bool NewAddress, bool NewNetwork);

/// <summary>Something that a heartbeat path, condition, hook or health check names.</summary>
public sealed record DraftNeed(string Pointer, DraftNeedKind Kind, string Name);

[JsonConverter(typeof(JsonStringEnumConverter<DraftNeedKind>))]
public enum DraftNeedKind
{
    [JsonStringEnumMemberName("interface")] Interface,

    /// <summary>An interface in the network of this address.</summary>
    [JsonStringEnumMemberName("network")] Network,

    /// <summary>This address on one of the interfaces.</summary>
    [JsonStringEnumMemberName("address")] Address,
    [JsonStringEnumMemberName("program")] Program,
    [JsonStringEnumMemberName("unit")] Unit,
    [JsonStringEnumMemberName("device")] Device,

    /// <summary>A TCP port that must be free.</summary>
    [JsonStringEnumMemberName("port")] Port,

    /// <summary>The name of an interface that the agent will create.</summary>
    [JsonStringEnumMemberName("new-interface")] NewInterface,
}

/// <param name="Complete">False: the node reached a limit of time or size, and may lack more.</param>
public sealed record DraftAnswer(IReadOnlyList<DraftFinding> Findings, bool Complete)
{
    /// <value>The node has tried all of <see cref="DraftCheck.Pings"/>. An agent before 0.4.0 ignores them.</value>
    public bool Pinged { get; init; }

    /// <value>The results of those <see cref="DraftCheck.Conditions"/> that the node could try.</value>
    public IReadOnlyList<ConditionReport>? Conditions { get; init; }
}

/// <param name="Code">One of the constants.</param>
/// <param name="Detail">A clause that does not name the node, so that equal findings of several nodes can be merged.</param>
public sealed record DraftFinding(string Pointer, string Code, string Detail, DraftEffect Effect)
{
    public const string InterfaceMissing = "interface-missing";
    public const string ProgramMissing = "program-missing";
    public const string AgentMissing = "agent-missing";
    public const string AddressOwn = "address-own";
    public const string AddressInUse = "address-in-use";
    public const string RouteShadowed = "route-shadowed";
    public const string RoutingDown = "routing-down";
    public const string RoutedOnLink = "routed-on-link";
    public const string InUse = "in-use";
    public const string PingSilent = "ping-silent";
    public const string CheckFails = "check-fails";

    public KeyedMessage? KeyedDetail { get => KeyedText.Of(Detail); init => Detail = KeyedText.Link(Detail, value); }
}

[JsonConverter(typeof(JsonStringEnumConverter<DraftEffect>))]
public enum DraftEffect
{
    /// <summary>It starts all the same.</summary>
    [JsonStringEnumMemberName("none")] None,

    /// <summary>It fails, unless an earlier resource or another group provides what is missing.</summary>
    [JsonStringEnumMemberName("may-fail")] MayFail,
    [JsonStringEnumMemberName("fails")] Fails,
}
