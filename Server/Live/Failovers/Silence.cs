using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>The time from which no peer heard a group's owner any more. One peer that lost it earlier does not date it.</summary>
/// <param name="FirstSign">The first missed heartbeat of this silence.</param>
/// <param name="Expiries">Of each peer that takes the owner for dead, its word that it heard nothing for a whole lease.</param>
internal sealed record Silence(ClusterEvent FirstSign, IReadOnlyList<ClusterEvent> Expiries)
{
    /// <summary>Two events that date the same heartbeat can differ by this much.</summary>
    private const long RoundingMicroseconds = 1_000;

    /// <value>The owner's last heartbeat, as <see cref="NodeEvent.Order"/>.</value>
    public long Since => HeardAt(FirstSign);

    /// <value>When the owner was certainly still running. That is earlier if its last heartbeat was held up.</value>
    public long AliveAt { get; private init; }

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
        var aliveAt = deaths.Max(death => SentAt(death, aboutOwner, timing));
        var wasHeldUp = aliveAt < HeardAt(first) - RoundingMicroseconds;
        return new(first, [.. expiries]) { AliveAt = wasHeldUp ? aliveAt : HeardAt(first) };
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

    /// <summary>Dates the last heartbeat that a peer received before it gave the owner up.</summary>
    private static long SentAt(ClusterEvent death, IReadOnlyList<ClusterEvent> aboutOwner, Timing timing)
    {
        var keepalive = timing.KeepaliveMs * 1_000L;
        var heardAt = HeardAt(death);
        var aboutThen = aboutOwner.Where(e => e.Node == death.Node && Math.Abs(HeardAt(e) - heardAt) < keepalive / 2).ToList();

        // A peer that was paused reads old heartbeats when it wakes.
        if (aboutThen.Find(e => e.Kind == EventKind.HeartbeatLate) is { } late)
            return late.Order - (long)((late.Number("intervalMs") ?? 0) * 1_000);

        // A node is dead one deadtime after the last packet that it answered, and a path one deadtime after the last that arrived.
        // If they are further apart than the answer's usual wait, the network has delayed it.
        var pathDown = aboutThen.FindLast(e => e.Kind == EventKind.PathDown) ?? death;
        var delay = pathDown.Order - death.Order - (keepalive * 3 / 4);
        return heardAt - Math.Max(0, delay);
    }
}
