using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Readiness;

/// <summary>Which nodes would no longer hear each other without a heartbeat path.</summary>
internal static class PathLoss
{
    /// <summary>The paths that outlive it. Paths on one interface fail together.</summary>
    public static List<HeartbeatPath> Spare(ClusterTopology topology, HeartbeatPath lost) =>
        [.. topology.Paths.Where(p => p.Name != lost.Name && (lost.Interface is null || p.Interface != lost.Interface))];

    /// <summary>Each direction in which no spare path works now.</summary>
    public static List<LinkCut> Cuts(ClusterStatus status, ClusterTopology topology, HeartbeatPath lost)
    {
        var spare = Spare(topology, lost);
        var cuts = new List<LinkCut>();
        foreach (var listener in topology.Nodes)
        {
            var peers = ClusterView.Of(status).ReportOf(listener.Name)?.Peers ?? [];
            foreach (var speaker in topology.Nodes.Where(n => n.Name != listener.Name))
            {
                var peer = peers.FirstOrDefault(p => p.Node == speaker.Name);
                if (!spare.Exists(path => Joins(path, listener, speaker) && Works(topology, path, peer)))
                    cuts.Add(new(speaker.Name, listener.Name, BothWays: false));
            }
        }

        return cuts;
    }

    private static bool Joins(HeartbeatPath path, Node one, Node other) =>
        LocalInterfaces.Uses(one, path) && LocalInterfaces.Uses(other, path);

    /// <summary>Without a report a path is assumed to work, except that nobody knows which two nodes a serial line joins.</summary>
    private static bool Works(ClusterTopology topology, HeartbeatPath path, PeerReport? peer) =>
        peer?.Paths.FirstOrDefault(p => p.Path == path.Name) is { } reported
            ? reported.State is PathState.Up or PathState.ReceiveOnly
            : path.Kind != PathKind.Serial || topology.Nodes.Count == 2;
}
