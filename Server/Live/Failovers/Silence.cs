using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>The time from which no peer heard a group's owner any more. One peer that lost it earlier does not date it.</summary>
/// <param name="FirstSign">The first missed heartbeat of this silence.</param>
/// <param name="Deaths">The verdict of each peer that has declared the owner dead, oldest first.</param>
internal sealed record Silence(ClusterEvent FirstSign, IReadOnlyList<ClusterEvent> Deaths)
{
    /// <value>The owner's last heartbeat, as <see cref="NodeEvent.Order"/>.</value>
    public long Since => HeardAt(FirstSign);

    /// <summary>Null if no peer takes the owner for dead.</summary>
    /// <param name="aboutOwner">What the peers said about the owner.</param>
    /// <param name="until">When the owner gave the group up or restarted. Its later heartbeats say nothing about the group.</param>
    public static Silence? Of(IEnumerable<ClusterEvent> aboutOwner, long until, Timing timing)
    {
        var signs = new List<ClusterEvent>();
        foreach (var e in aboutOwner.Where(e => HeardAt(e) < until))
        {
            if (e.Kind == EventKind.NodeUp)
                signs.RemoveAll(sign => sign.Node == e.Node);
            else if (e.Kind == EventKind.NodeDead || (e.Kind == EventKind.HeartbeatMissed && e.Said("sinceMs") is not null))
                signs.Add(e);
        }

        var deaths = signs.FindAll(e => e.Kind == EventKind.NodeDead);
        if (deaths.Count == 0)
            return null;

        // The peers receive one heartbeat at slightly different times.
        var lastHeartbeat = signs.Max(HeardAt) - (timing.KeepaliveMs * 1_000L / 2);
        return new(signs.First(e => HeardAt(e) >= lastHeartbeat), deaths);
    }

    /// <summary>The verdict after which too few voters are left to renew the owner's lease, if there is one.</summary>
    public ClusterEvent? LeaseRefusal(ClusterTopology topology)
    {
        if (topology.Quorum.Policy is QuorumPolicy.TwoNode or QuorumPolicy.Ping)
            return null;
        var left = topology.Nodes.ToList();
        var total = left.Sum(node => node.Votes);
        foreach (var death in Deaths)
        {
            left.RemoveAll(node => node.Name == death.Node);
            if (left.Sum(node => node.Votes) * 2 <= total)
                return death;
        }

        return null;
    }

    /// <summary>When the peer that says this last heard the owner.</summary>
    public static long HeardAt(ClusterEvent e) => e.Order - (long)Math.Round((e.Number("sinceMs") ?? 0) * 1_000);
}
