using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>Reads from a node's report whether a voter that it does not hear may be serving the VIPs.</summary>
public static class PeerContact
{
    /// <summary>One vote is enough, and no other voter is up.</summary>
    public static bool IsLost(NodeReport report, ClusterTopology topology) => Lacks(report, topology, double.MaxValue);

    /// <summary>The same, or about to be: the others have missed a heartbeat.</summary>
    public static bool IsOverdue(NodeReport report, ClusterTopology topology) =>
        Lacks(report, topology, topology.Timing.KeepaliveMs * 1.5);

    public static PeerReach ReachIn(NodeReport report, ClusterTopology topology)
    {
        if (IsOverdue(report, topology))
            return PeerReach.Alone;
        var paths = report.Peers.Where(peer => peer.Up).SelectMany(peer => peer.Paths);
        return paths.Any(path => path.State is PathState.Down or PathState.ReceiveOnly) ? PeerReach.Partial : PeerReach.Whole;
    }

    private static bool Lacks(NodeReport report, ClusterTopology topology, double longestSilenceMs) =>
        report.Membership.VotesNeeded * 2 <= report.Membership.VotesTotal && !report.Peers.Any(peer =>
            peer.Up && peer.LastHeardMs < longestSilenceMs && topology.Nodes.Any(node => node.Name == peer.Node && node.Votes > 0));
}

/// <summary>How well a node hears the other nodes.</summary>
public enum PeerReach
{
    Whole,

    /// <summary>A peer is heard, but not on all paths.</summary>
    Partial,

    /// <summary>One vote is enough, and the peer is overdue.</summary>
    Alone,
}
