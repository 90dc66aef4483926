using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>The time from which no peer heard a group's owner any more. One peer that lost it earlier does not date it.</summary>
/// <param name="FirstSign">The first missed heartbeat of this silence.</param>
/// <param name="Expiries">Of each peer that takes the owner for dead, its word that it heard nothing for a whole lease.</param>
internal sealed record Silence(ClusterEvent FirstSign, IReadOnlyList<ClusterEvent> Expiries)
{
    /// <value>The owner's last heartbeat, as <see cref="NodeEvent.Order"/>.</value>
    public long Since => HeardAt(FirstSign);

    /// <summary>Null if no peer takes the owner for dead.</summary>
    /// <param name="aboutOwner">What the peers said about the owner.</param>
    /// <param name="until">When the owner gave the group up or restarted. Its later heartbeats say nothing about the group.</param>
    public static Silence? Of(IReadOnlyList<ClusterEvent> aboutOwner, long until, Timing timing)
    {
        var signs = new List<ClusterEvent>();
        var sawReturn = new HashSet<string>(StringComparer.Ordinal);
        foreach (var e in aboutOwner)
        {
            if (e.Kind == EventKind.NodeUp && e.Order >= until)
                sawReturn.Add(e.Node);
            if (HeardAt(e) >= until || sawReturn.Contains(e.Node))
                continue;
            if (e.Kind == EventKind.NodeUp)
                signs.RemoveAll(sign => sign.Node == e.Node);
            else if (e.Kind == EventKind.NodeDead || (e.Kind == EventKind.HeartbeatMissed && e.Said("sinceMs") is not null))
                signs.Add(e);
        }

        var deaths = signs.FindAll(e => e.Kind == EventKind.NodeDead);
        if (deaths.Count == 0)
            return null;

        // The peers receive one heartbeat at slightly different times.
        var tolerance = timing.KeepaliveMs * 1_000L / 2;
        var lastHeartbeat = signs.Max(HeardAt) - tolerance;
        var expiries = aboutOwner.Where(e => e.Kind == EventKind.PathDown
            && deaths.Exists(death => death.Node == e.Node && HeardAt(e) >= HeardAt(death) - tolerance));
        var first = signs.First(e => HeardAt(e) >= lastHeartbeat);
        return new(first, [.. expiries]);
    }

    /// <summary>The event after which too few voters are left to renew the owner's lease, if there is one.</summary>
    public ClusterEvent? LeaseRefusal(ClusterTopology topology)
    {
        if (topology.Quorum.Policy is QuorumPolicy.TwoNode or QuorumPolicy.Ping)
            return null;
        var left = topology.Nodes.ToList();
        var total = left.Sum(node => node.Votes);
        foreach (var expiry in Expiries)
        {
            left.RemoveAll(node => node.Name == expiry.Node);
            if (left.Sum(node => node.Votes) * 2 <= total)
                return expiry;
        }

        return null;
    }

    /// <summary>When the peer that says this last heard the owner.</summary>
    public static long HeardAt(ClusterEvent e) => e.Order - (long)Math.Round((e.Number("sinceMs") ?? 0) * 1_000);
}
