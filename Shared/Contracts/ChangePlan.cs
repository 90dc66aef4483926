using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Contracts;

/// <summary>What one node would do with a change.</summary>
/// <param name="Node">The node's name.</param>
/// <param name="Wave">From 1. Nodes of one wave take the revision together; the next wave follows when these have stayed well. 0: the node is away and takes it when it is back.</param>
/// <param name="Role">idle: runs nothing; owner: runs a group; away; joining; leaving.</param>
/// <param name="Steps">What it would do, in order; empty: the node keeps what it has.</param>
public sealed record NodePlan(string Node, int Wave, string Role, IReadOnlyList<PlannedStep> Steps);

/// <summary>One operation on a node's kernel.</summary>
/// <param name="Netlink">The message that the agent sends, e.g. <c>IPVS_CMD_SET_DEST</c> or <c>RTM_NEWADDR</c>, and what it is about.</param>
/// <param name="Command">What an administrator would type for the same.</param>
public sealed record PlannedStep(string Netlink, string Command);

/// <summary>A group that a change would start, stop or move.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="From">Its present node. Null: it runs nowhere now.</param>
/// <param name="To">Its next node. Null: it would run nowhere.</param>
/// <param name="Reason">Why it would move: a candidate's reason, such as <c>preferred</c>, or <c>removed</c>.</param>
/// <param name="Addresses">The group's VIPs.</param>
/// <param name="GapMs">How long its addresses would not answer; null: they would not answer at all, or did not before.</param>
public sealed record PlannedMove(string Group, string? From, string? To, string Reason, IReadOnlyList<string> Addresses, double? GapMs = null);

/// <summary>Connections that a change would break, as counted now.</summary>
/// <param name="Node">The director that carries them.</param>
/// <param name="Service">The virtual service's name.</param>
/// <param name="RealServer">The server that they lead to. Null: all of the service's.</param>
/// <param name="Connections">How many there are.</param>
/// <param name="Why">What breaks them: server-removed, service-removed, forwarding-changed, group-stopped, group-moved.</param>
public sealed record HurtConnections(string Node, string Service, string? RealServer, long Connections, string Why);

/// <summary>Timing now and proposed, beside what heartbeats did lately.</summary>
/// <param name="Now">The timing in force.</param>
/// <param name="Proposed">The timing after the change.</param>
/// <param name="Lateness">The latest heartbeats of the recorded history, worst first.</param>
public sealed record TimingReview(Timing Now, Timing Proposed, IReadOnlyList<HeartbeatLateness> Lateness);

/// <summary>How late heartbeats of a peer came to a node.</summary>
/// <param name="Node">The node that waited.</param>
/// <param name="Peer">The node whose heartbeats were late.</param>
/// <param name="LongestMs">The longest silence that was no death.</param>
/// <param name="Times">How often one was late.</param>
public sealed record HeartbeatLateness(string Node, string Peer, double LongestMs, int Times);
