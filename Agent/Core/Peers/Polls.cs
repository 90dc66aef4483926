using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>
/// An echo rides on the peer's next keepalive, so in a healthy cluster it gets two keepalives old, and with a deadtime of three one lost packet would be a
/// death. So a node whose echo is about to be too old asks for a fresh one, as BFD's Poll bit does (RFC 5880 section 6.5). Who polls or is polled speaks
/// more often, and that is all: no lease and no promise rests on it.
/// </summary>
internal sealed class Polls(NodeContext node)
{
    /// <summary>Packets in a keepalive at most, however many poll.</summary>
    private const int PerKeepalive = 4;

    /// <summary>Polls, and round trips, for which there is still time when the first poll is sent.</summary>
    private const int Attempts = 3;

    private bool _polled;

    /// <summary>When to speak for the sake of a poll, as of the last <see cref="Plan"/>.</summary>
    public Instant NextDeadline { get; private set; } = Instant.Never;

    private TimeSpan Interval => new(node.Keepalive.Ticks / PerKeepalive);

    /// <summary>A peer wants an echo.</summary>
    public void Polled() => (_polled, NextDeadline) = (true, node.Now);

    /// <summary>Whom the packet that is being sent polls. It answers all polls heard so far.</summary>
    public NodeSet Send()
    {
        _polled = false;
        Plan();
        var overdue = NodeSet.None;
        foreach (var other in node.Up)
            overdue = Due(node.Peer(other)) <= node.Now ? overdue.With(other) : overdue;
        return overdue;
    }

    public void Plan()
    {
        var due = _polled ? node.Now : Instant.Never;
        foreach (var other in node.Up)
            due = Instant.Min(due, Due(node.Peer(other)));
        NextDeadline = Instant.Max(due, node.Sent.At(node.Sent.Next - 1) + Interval);
    }

    private Instant Due(Peer peer) => peer.UpUntil(node.Deadtime) is var end && end > node.Now
        ? end - new TimeSpan(Attempts * (Interval + peer.RoundTrip).Ticks)
        : Instant.Never;
}
