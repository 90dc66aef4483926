using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>Logs missed and late heartbeats, and peers and paths that come and go.</summary>
internal sealed class HeartbeatWatch(StepContext step, ClusterConfig cluster, PeerTable peers)
{
    /// <summary>Missed heartbeats that are logged one by one. Beyond that, a deadline in the past would keep the loop busy.</summary>
    private const int MissedMost = 64;

    private readonly (Instant At, ulong Incarnation)[] _previous = new (Instant, ulong)[Roster.Capacity];

    /// <summary>When the next heartbeat counts as missed, or a path as down, unless a packet arrives first.</summary>
    public Instant NextDeadline()
    {
        var next = Instant.Never;
        foreach (var other in peers.Up)
        {
            if (peers[other] is var peer && peer.Missed < MissedMost)
                next = Instant.Min(next, Due(peer));
        }

        foreach (var other in cluster.Nodes.Without(cluster.Self))
        {
            var paths = peers[other].Paths;
            for (var i = 0; i < cluster.PathCount; i++)
            {
                if (paths.ReceivedAt(i) is { } receivedAt && (paths.LoggedUp(i) || receivedAt + cluster.Deadtime > step.Now))
                    next = Instant.Min(next, paths.LoggedUp(i) ? receivedAt + cluster.Deadtime : step.Now);
            }
        }

        return next;
    }

    public void Received(int other)
    {
        var peer = peers[other];
        var warntime = TimeSpan.FromMilliseconds(cluster.Topology.Timing.WarntimeMs);
        var previous = _previous[other];
        // An agent that has restarted was not running in between, so it was not late. Nor was the peer of one that stood still.
        var isSameRun = previous.At != default && previous.Incarnation == peer.Incarnation && peer.Up;
        var interval = peer.ReceivedAt - Instant.Max(previous.At, peers.AwakeSince);
        if (isSameRun && interval > warntime)
            step.Emit(EventKind.HeartbeatLate, EventSeverity.Warning, ("peer", cluster.Name(other)),
                ("intervalMs", EventField.Ms(interval)));
        _previous[other] = (peer.ReceivedAt, peer.Incarnation);
        peer.Missed = 0;
    }

    public void Update(NodeSet came, NodeSet went)
    {
        foreach (var other in came)
        {
            var peer = peers[other];
            (peer.Up, peer.UpSince, peer.Missed) = (true, step.Now, 0);
            step.Emit(EventKind.NodeUp, EventSeverity.Info, ("peer", cluster.Name(other)));
        }

        foreach (var other in went)
        {
            var peer = peers[other];
            (peer.Up, peer.UpSince) = (false, Instant.Never);
            step.Emit(EventKind.NodeDead, EventSeverity.Error, ("peer", cluster.Name(other)),
                ("sinceMs", EventField.Ms(step.Now - peer.ReceivedAt)));
        }

        foreach (var other in peers.Up)
            Missed(other);
        foreach (var other in cluster.Nodes.Without(cluster.Self))
            LogPaths(other);
    }

    /// <summary>Half a keepalive after it should have come; one event for each, until deadtime ends the counting.</summary>
    private void Missed(int other)
    {
        var peer = peers[other];
        while (Due(peer) <= step.Now && peer.Missed < MissedMost)
        {
            peer.Missed++;
            peer.MissedInAll++;
            step.Emit(EventKind.HeartbeatMissed, EventSeverity.Warning,
                ("peer", cluster.Name(other)), ("count", EventField.Number(peer.Missed)),
                ("sinceMs", EventField.Ms(step.Now - peer.ReceivedAt)));
        }
    }

    /// <summary>Time in which this node itself was paused does not count.</summary>
    private Instant Due(Peer peer) =>
        Instant.Max(peer.ReceivedAt, peers.AwakeSince) + new TimeSpan(cluster.Keepalive.Ticks * (peer.Missed + 1)) + cluster.HalfKeepalive;

    private void LogPaths(int other)
    {
        var paths = peers[other].Paths;
        for (var i = 0; i < cluster.PathCount; i++)
        {
            if (paths.ReceivedAt(i) is not { } receivedAt)
                continue;
            var up = receivedAt + cluster.Deadtime > step.Now;
            if (up == paths.LoggedUp(i))
                continue;
            paths.SetLogged(i, up);
            if (up)
                step.Emit(EventKind.PathUp, EventSeverity.Info, ("peer", cluster.Name(other)), ("path", cluster.Topology.Paths[i].Name));
            else
                step.Emit(EventKind.PathDown, EventSeverity.Warning, ("peer", cluster.Name(other)),
                    ("path", cluster.Topology.Paths[i].Name), ("sinceMs", EventField.Ms(step.Now - receivedAt)));
        }
    }
}
