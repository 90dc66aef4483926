using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>What can happen to a node.</summary>
public abstract record NodeInput;

/// <summary>The node's next deadline has come, and all waiting packets have been delivered. Early or repeated ticks do no harm.</summary>
public sealed record Tick : NodeInput
{
    public static readonly Tick Instance = new();
}

/// <summary>A packet, its tag and cluster already checked.</summary>
/// <param name="Path">Index of the path in the topology.</param>
public sealed record PacketReceived(Heartbeat Packet, int Path) : NodeInput;

/// <summary>A newer revision, verified and on disk.</summary>
public sealed record RevisionStored(ClusterTopology Topology, long Number, ulong Hash) : NodeInput
{
    /// <value>Without a portal: the nodes that this revision's history has removed.</value>
    public IReadOnlyList<string> Removed { get; init; } = [];
}

/// <summary>
/// The result of <see cref="ChangeGroup"/> or <see cref="StopGroup"/>: Started, Stopped, Failed (the start failed, and everything is
/// stopped again) or Blocked (a stop failed).
/// </summary>
/// <param name="Attempt">As in the effect; older ones are ignored.</param>
public sealed record GroupResult(string Group, uint Attempt, GroupState State, string? Resource = null, Sentence? Error = null) : NodeInput
{
    /// <value>
    /// For Started: how many resources run; null: all. With an <see cref="Error"/>, an appended resource has failed and is stopped again.
    /// For Blocked: how many were not to stop; null: none.
    /// </value>
    public int? Running { get; init; }
}

/// <summary>A running group's resource failed by itself (monitor, carrier lost).</summary>
public sealed record GroupFailure(string Group, string Resource, Sentence Error) : NodeInput
{
    /// <value>A restart on this node cannot help, so the failure counts as reaching the migration threshold.</value>
    public bool NeedsAnotherNode { get; init; }

    /// <value>A copy is primary without a promotion by the cluster. That ends a hold, which ignores any other failure.</value>
    public bool IsStrayPrimary { get; init; }

    /// <value>A VIP has lost its carrier. The other nodes may be out of reach too, and may soon take it over.</value>
    public bool LacksCarrier { get; init; }

    /// <value>When its last good status call began, or a VIP was first missed; null if not known. It only dates the downtime.</value>
    internal Instant? WellAt { get; init; }
}

/// <summary>A VIP's interface has lost its carrier. Services would stop with that VIP, so the core decides whether it fails.</summary>
/// <param name="HasEveryVip">The group has no VIP on another interface.</param>
public sealed record CarrierLost(string Interface, GroupFailure Failure, bool HasEveryVip = true) : NodeInput;

/// <summary>A group with a primary role has failed to start, and is being stopped. Its result follows.</summary>
public sealed record StartAbandoned(string Group, string Resource) : NodeInput;

public sealed record CarrierReturned(string Interface) : NodeInput;

/// <summary>The resource whose stop failed in this attempt has been found stopped.</summary>
public sealed record ResourceEnded(string Group, uint Attempt) : NodeInput;

/// <summary>What a node must not forget. As an input: <see cref="PersistState"/> is on disk.</summary>
/// <param name="TermCeiling">No term above it was used.</param>
/// <param name="LongestGrant">The longest grant ever given.</param>
public sealed record StatePersisted(ulong TermCeiling, TimeSpan LongestGrant) : NodeInput
{
    /// <value>The ID of the cluster in which it was written; null: by an agent before 0.5.0.</value>
    public Guid? Cluster { get; init; }

    /// <value>The nodes that may hold an open grant.</value>
    public IReadOnlyList<string> Grantees { get; init; } = [];

    /// <value>Whose votes count; null while nobody has agreed on any.</value>
    public VoteRecord? Votes { get; init; }

    /// <value>Set by a start without stored state, until it has waited: longer grants may be open.</value>
    public bool GrantsUnknown { get; init; }

    /// <value>None of them is in <see cref="Grantees"/>.</value>
    public IReadOnlyList<AbsentNode> AbsentNodes { get; init; } = [];

    public IReadOnlyList<WatchdogRecord> Watchdogs { get; init; } = [];

    public IReadOnlyList<ReplicaRecord> Replicas { get; init; } = [];

    public AttributeRecord? Attributes { get; init; }

    /// <value>Set by a start without stored state, while only an absent voter could tell whether there were records.</value>
    public bool RecordsUnknown { get; init; }

    public IReadOnlyList<PeerRecord> PeerRecords { get; init; } = [];

    public IReadOnlyList<ProvenPart> Proven { get; init; } = [];

    public IReadOnlyList<ServedYield> Yields { get; init; } = [];

    public IReadOnlyList<RemovedNode> Removed { get; init; } = [];

    /// <value>Those of the topology when <see cref="Removed"/> was written.</value>
    public IReadOnlyList<string> Nodes { get; init; } = [];

    public Dismissal? Dismissal { get; init; }
}

/// <summary>The disk has refused or not finished a <see cref="PersistState"/> for some time, or works again.</summary>
public sealed record DiskChanged(bool Fails) : NodeInput;

/// <summary>Whether the VIP filter has both of its layers on every interface. Until this input, it is assumed not to.</summary>
public sealed record FilterChanged(bool IsComplete) : NodeInput;

/// <summary>The VIP filter's deadline passed before a renewal. The node stops its groups, and restarts them only on a new order.</summary>
public sealed record FilterExpired : NodeInput;

/// <summary>An operator sets or clears this node's standby.</summary>
public sealed record StandbyChanged(bool Standby, string By) : NodeInput;

/// <summary>An operator moves a group; a null target cancels the move. All nodes learn of it, and the coordinator acts on it.</summary>
public sealed record MoveRequested(string Group, string? Target) : NodeInput;

/// <summary>Forget the failures of a group.</summary>
/// <param name="KeepsYield">No operator has asked, so nothing says that clients would get answers again.</param>
public sealed record CleanupRequested(string Group, bool KeepsYield = false) : NodeInput;

/// <summary>What the members that this node hears observe of a group with <c>moveWhenNotServed</c>.</summary>
/// <param name="Failure">The mark for a yield, if all observers agree that a VIP or service is not served.</param>
/// <param name="IsServed">An observer gets answers, and no test fails or waits.</param>
/// <param name="OwnerIsStuck">The owner has just yielded, and the coordinator has no other node for the group.</param>
public sealed record ServedFacts(
    string Group, ConditionReport? Failure = null, bool IsServed = false, bool PeerBacksOff = false, bool OwnerIsStuck = false)
    : NodeInput
{
    /// <value>The owner's tests of this node's ports.</value>
    public IReadOnlyList<PortTest> OwnPorts { get; init; } = [];
}

/// <summary>For a prediction: the fail counts that the real node has reported.</summary>
/// <param name="StandbyResource">As in <see cref="MembershipReport.StandbyResource"/>.</param>
public sealed record FailuresKnown(IReadOnlyList<GroupReport> Groups, string? StandbyResource) : NodeInput;

/// <summary>Ping groups that answer, less those that do not.</summary>
public sealed record PingScoreChanged(short Score) : NodeInput
{
    /// <value>The ping group that the quorum policy ping names answers.</value>
    public bool QuorumGroupAnswers { get; init; } = true;

    /// <summary>As in ipfail: each group that answers adds one, and each other subtracts one.</summary>
    /// <param name="deciding">The group that the quorum policy ping names.</param>
    public static PingScoreChanged Of(IReadOnlyList<PingReport> pings, string? deciding) =>
        new((short)pings.Sum(p => p.Reachable ? 1 : -1)) { QuorumGroupAnswers = pings.All(p => p.Group != deciding || p.Reachable) };
}

/// <summary>What this node's conditions add up to, by group. A group that is not named is eligible.</summary>
public sealed record ConditionsChanged(IReadOnlyDictionary<string, Eligibility> Groups) : NodeInput;

/// <summary>Inputs other than ticks that waited together. They cause one evaluation, not one for each of 255 groups.</summary>
public sealed record InputBatch(IReadOnlyList<NodeInput> Inputs) : NodeInput;

/// <summary>The agent shuts down: hand all groups over, then emit <see cref="HandoverDone"/>.</summary>
public sealed record StopRequested : NodeInput;

/// <summary>Stop and start a group where it runs; no failure is counted.</summary>
public sealed record RestartRequested(string Group) : NodeInput;

/// <summary>An operator wants a node fenced, whatever it runs. The best other member acts on it.</summary>
public sealed record FenceRequested(string Node) : NodeInput;

/// <summary>A node is known to be off, as from a fence device. That holds until the node sends again.</summary>
public sealed record NodeFenced(string Node) : NodeInput;

/// <summary>An operator confirms that a node is off. That may be a mistake, so it counts only once the node must have stopped.</summary>
public sealed record ConfirmedOff(string Node) : NodeInput;

/// <summary>A node whose heartbeats do not arrive answers for a VIP, or no longer does.</summary>
public sealed record PeerProbed(string Node, bool Answers) : NodeInput;

/// <summary>An operator confirms that these nodes, and any removed voters, are off. Only the others' votes count from now on.</summary>
public sealed record VotersLost(IReadOnlyList<string> Nodes) : NodeInput;

/// <summary>No device could fence the node.</summary>
public sealed record FenceFailed(string Node, Sentence Error) : NodeInput
{
    /// <summary>The error of a request that <see cref="WithdrawFencing"/> has ended before any device acted.</summary>
    public static readonly Sentence Dropped = $"its heartbeats still arrive";

    /// <value>A device has called this node off while it ran. Another member may not know that, so none is asked to try.</value>
    public bool DistrustsDevice { get; init; }
}

/// <summary>A planned restart is about to begin, so the node requests a lease that outlasts it.</summary>
public sealed record RestartPlanned : NodeInput;
