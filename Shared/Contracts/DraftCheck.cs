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

    /// <value>The real servers that are new or have another check; null: none.</value>
    public IReadOnlyList<DraftServer>? Servers { get; init; }

    /// <value>The conditions that are new or altered; null: none.</value>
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
    /// <value>The node has tried all of <see cref="DraftCheck.Pings"/>.</value>
    public bool Pinged { get; init; }

    /// <value>The results of those <see cref="DraftCheck.Conditions"/> that the node could try.</value>
    public IReadOnlyList<ConditionReport>? Conditions { get; init; }
}

/// <param name="Code">One of the constants.</param>
/// <param name="Detail">A clause that does not name the node, so that equal findings of several nodes can be merged.</param>
public sealed record DraftFinding(string Pointer, string Code, string Detail, DraftEffect Effect)
{
    /// <summary>
    /// The interface of a VIP, route, heartbeat path, condition or sync daemon is missing, down or without a carrier. Or no interface has
    /// the network of a VIP or gateway, or the node's heartbeat address. Or a VIP is on another interface than its network.
    /// </summary>
    public const string InterfaceMissing = "interface-missing";

    /// <summary>
    /// A program or script of a resource, condition, hook or health check is missing or not executable. Or a systemd unit, device, domain
    /// file or mount point is missing.
    /// </summary>
    public const string ProgramMissing = "program-missing";

    /// <summary>The node lacks the <see href="resources.md#ocf-and-fence-agents">OCF or fence agent</see>.</summary>
    public const string AgentMissing = "agent-missing";

    /// <summary>
    /// The metadata of the OCF or fence agent requires a parameter that is not set. Up to 32 agents of an existing cluster are checked.
    /// </summary>
    public const string ParameterMissing = "parameter-missing";

    /// <summary>The OCF or fence agent has no parameter of that name.</summary>
    public const string ParameterUnknown = "parameter-unknown";

    /// <summary>A value does not fit the agent's metadata.</summary>
    public const string ParameterValue = "parameter-value";

    /// <summary>A timeout is shorter than the OCF agent advises.</summary>
    public const string TimeoutBelowAdvice = "timeout-below-advice";

    /// <summary>The OCF or fence agent lacks an action that the topology needs.</summary>
    public const string ActionUnknown = "action-unknown";

    /// <summary>A new VIP is an address that the node already has.</summary>
    public const string AddressOwn = "address-own";

    /// <summary>Another host, with this MAC address, answers the <see href="resources.md#new-vips">probe</see> for a new VIP.</summary>
    public const string AddressInUse = "address-in-use";

    /// <summary>
    /// The network of a VIP would take destinations from a wider route through a gateway or another interface, as with <c>/8</c> in place
    /// of <c>/24</c>.
    /// </summary>
    public const string RouteShadowed = "route-shadowed";

    /// <summary>
    /// The routing daemon does not answer, or has no established session for a <see href="guides/routed.md">routed VIP</see>.
    /// </summary>
    public const string RoutingDown = "routing-down";

    /// <summary>A routed VIP lies in one of the node's own networks.</summary>
    public const string RoutedOnLink = "routed-on-link";

    /// <summary>Another program has a new probe port, or the device name of a virtual MAC is taken.</summary>
    public const string InUse = "in-use";

    /// <summary>
    /// No address of a new or altered ping group answers within two rounds of 0.8 s. The plan shows what stops or moves because of that.
    /// </summary>
    public const string PingSilent = "ping-silent";

    /// <summary>
    /// A new or altered real server, health check or condition fails when the node tries it for 3 s. A health check with a secret only
    /// connects, and a condition with a secret or without a result stays a caveat. It is no impact if a server is merely slower, or if
    /// the draft also alters a resource that might provide the answer.
    /// </summary>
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
