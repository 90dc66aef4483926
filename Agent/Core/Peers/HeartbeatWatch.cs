using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>Tells people what is heard and what is missed. Nothing decides by it.</summary>
internal sealed class HeartbeatWatch(NodeContext node)
{
    /// <summary>Told one by one; beyond that a peer is silent, and a deadline in the past would keep the loop turning.</summary>
    private const int MissedMost = 64;

    private readonly Instant[] _heardBefore = new Instant[Roster.Capacity];

    /// <summary>When the next heartbeat of someone counts as missed, or a path as down, unless something is heard until then.</summary>
    public Instant NextDeadline()
    {
        var next = Instant.Never;
        foreach (var other in node.Up)
        {
            if (node.Peer(other) is var peer && peer.Missed < MissedMost)
                next = Instant.Min(next, Due(peer));
        }

        foreach (var other in node.Nodes.Without(node.Self))
        {
            var paths = node.Peer(other).Paths;
            for (var i = 0; i < node.PathCount; i++)
            {
                if (paths.ReceivedAt(i) is { } heardAt && (paths.SaidUp(i) || heardAt + node.Deadtime > node.Now))
                    next = Instant.Min(next, paths.SaidUp(i) ? heardAt + node.Deadtime : node.Now);
            }
        }

        return next;
    }

    public void Heard(int other)
    {
        var peer = node.Peer(other);
        var warntime = TimeSpan.FromMilliseconds(node.Topology.Timing.WarntimeMs);
        if (_heardBefore[other] != default && peer.Up && peer.ReceivedAt - _heardBefore[other] is var interval && interval > warntime)
            node.Emit(EventKind.HeartbeatLate, EventSeverity.Warning, ("peer", node.Name(other)), ("intervalMs", NodeContext.Ms(interval)));
        _heardBefore[other] = peer.ReceivedAt;
        peer.Missed = 0;
    }

    public void Tell(NodeSet came, NodeSet went)
    {
        foreach (var other in came)
        {
            var peer = node.Peer(other);
            (peer.Up, peer.UpSince, peer.Missed) = (true, node.Now, 0);
            node.Emit(EventKind.NodeUp, EventSeverity.Info, ("peer", node.Name(other)));
        }

        foreach (var other in went)
        {
            var peer = node.Peer(other);
            (peer.Up, peer.UpSince) = (false, Instant.Never);
            node.Emit(EventKind.NodeDead, EventSeverity.Error, ("peer", node.Name(other)), ("sinceMs", NodeContext.Ms(node.Now - peer.ReceivedAt)));
        }

        foreach (var other in node.Up)
            Missed(other);
        foreach (var other in node.Nodes.Without(node.Self))
            TellPaths(other);
    }

    /// <summary>Half a keepalive after it should have come; one event for each, until deadtime ends the counting.</summary>
    private void Missed(int other)
    {
        var peer = node.Peer(other);
        while (Due(peer) <= node.Now && peer.Missed < MissedMost)
        {
            peer.Missed++;
            peer.MissedInAll++;
            node.Emit(EventKind.HeartbeatMissed, EventSeverity.Warning,
                ("peer", node.Name(other)), ("count", NodeContext.Text(peer.Missed)), ("sinceMs", NodeContext.Ms(node.Now - peer.ReceivedAt)));
        }
    }

    /// <summary>What did not come while this node itself stood still counts against nobody.</summary>
    private Instant Due(Peer peer) => Instant.Max(peer.ReceivedAt, node.AwakeSince) + new TimeSpan(node.Keepalive.Ticks * (peer.Missed + 1)) + node.HalfKeepalive;

    private void TellPaths(int other)
    {
        var paths = node.Peer(other).Paths;
        for (var i = 0; i < node.PathCount; i++)
        {
            if (paths.ReceivedAt(i) is not { } heardAt)
                continue;
            var up = heardAt + node.Deadtime > node.Now;
            if (up == paths.SaidUp(i))
                continue;
            paths.Say(i, up);
            if (up)
                node.Emit(EventKind.PathUp, EventSeverity.Info, ("peer", node.Name(other)), ("path", node.Topology.Paths[i].Name));
            else
                node.Emit(EventKind.PathDown, EventSeverity.Warning, ("peer", node.Name(other)), ("path", node.Topology.Paths[i].Name), ("sinceMs", NodeContext.Ms(node.Now - heardAt)));
        }
    }
}
