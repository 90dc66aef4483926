using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>
/// An echo travels with the peer's next keepalive, so it gets two keepalives old, and with a deadtime of three one lost packet would be
/// fatal. So a node polls for a fresh echo in time, as with BFD's Poll bit (RFC 5880 section 6.5). Polls only make both nodes send more
/// often: no lease or grant depends on them.
/// </summary>
internal sealed class Polls(StepContext step, ClusterConfig cluster, PeerTable peers)
{
    /// <summary>Packets in a keepalive at most, however many poll.</summary>
    private const int PerKeepalive = 4;

    /// <summary>Polls, and round trips, for which there is still time when the first poll is sent.</summary>
    private const int Attempts = 3;

    private bool _polled;

    /// <summary>When to send because of a poll, as of the last <see cref="Plan"/>.</summary>
    public Instant NextDeadline { get; private set; } = Instant.Never;

    private TimeSpan Interval => new(cluster.Keepalive.Ticks / PerKeepalive);

    /// <summary>A peer wants an echo.</summary>
    public void Polled() => (_polled, NextDeadline) = (true, step.Now);

    /// <summary>The peers that the outgoing packet polls. It also answers all polls received so far.</summary>
    public NodeSet Send()
    {
        _polled = false;
        Plan();
        var overdue = NodeSet.None;
        foreach (var other in peers.Up)
            overdue = Due(peers[other]) <= step.Now ? overdue.With(other) : overdue;
        return overdue;
    }

    public void Plan()
    {
        var due = _polled ? step.Now : Instant.Never;
        foreach (var other in peers.Up)
            due = Instant.Min(due, Due(peers[other]));
        NextDeadline = Instant.Max(due, peers.Sent.At(peers.Sent.Next - 1) + Interval);
    }

    private Instant Due(Peer peer) => peer.UpUntil(cluster.Deadtime) is var end && end > step.Now
        ? end - new TimeSpan(Attempts * (Interval + peer.RoundTrip).Ticks)
        : Instant.Never;
}
