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
    /// <summary>
    /// Packets in a keepalive at most, however many poll. At 20 % loss, all twelve polls or their answers are lost once in 200,000 times.
    /// </summary>
    private const int MostPerKeepalive = 16;

    /// <summary>The same where heartbeats are costly, or a round trip is long.</summary>
    private const int FewestPerKeepalive = 4;

    /// <summary>The slowest polls, and round trips, for which there is still time when the first poll is sent.</summary>
    private const int Attempts = 3;

    /// <summary>
    /// nftables counts a lease in jiffies and can end it two of them early: 8 ms at 250 Hz. The other 8 are for the twelve polls of the
    /// shortest keepalive.
    /// </summary>
    private static readonly TimeSpan LeastLeadUnderLoss = TimeSpan.FromMilliseconds(16);

    /// <summary>
    /// A node that hears nobody keeps asking for this long. In a pair, its next announcement would otherwise take the clients of an owner
    /// that is back.
    /// </summary>
    private static readonly TimeSpan AskingAlone = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan ShortestIntervalAlone = TimeSpan.FromMilliseconds(30);

    private bool _polled;

    /// <summary>The latest packet that carried a change.</summary>
    private ulong _change;

    /// <summary>When to send because of a poll, as of the last <see cref="Plan"/>.</summary>
    public Instant NextDeadline { get; private set; } = Instant.Never;

    private NodeSet Down => cluster.Nodes.Without(cluster.Self) - peers.Up;

    private TimeSpan LongestInterval => new(cluster.Keepalive.Ticks / FewestPerKeepalive);

    private TimeSpan ShortestInterval => cluster.HeartbeatsAreCheap ? new(cluster.Keepalive.Ticks / MostPerKeepalive) : LongestInterval;

    /// <summary>Deadtime beyond three keepalives. Without polls in it, a longer deadtime would leave them no more time.</summary>
    private TimeSpan Spare => new(Math.Max(0, (cluster.Deadtime - (3 * cluster.Keepalive)).Ticks));

    /// <summary>A peer wants an echo.</summary>
    public void Polled() => (_polled, NextDeadline) = (true, step.Now);

    /// <summary>The next packet carries a change.</summary>
    public void Changed() => _change = peers.Sent.Next;

    /// <summary>The peers that the outgoing packet polls. It also answers all polls received so far.</summary>
    /// <param name="isKeepalive">It also polls the peers that are down, so that the first packet after a pause is answered at once.</param>
    public NodeSet Send(bool isKeepalive)
    {
        _polled = false;
        Plan();
        var overdue = NodeSet.None;
        foreach (var other in peers.Up)
            overdue = Due(peers[other]) <= step.Now ? overdue.With(other) : overdue;
        foreach (var other in Down)
            overdue = isKeepalive || AsksUntil(peers[other]) > step.Now ? overdue.With(other) : overdue;
        return overdue;
    }

    public void Plan()
    {
        var sentAt = peers.Sent.At(peers.Sent.Next - 1);
        NextDeadline = _polled ? Instant.Max(step.Now, sentAt + ShortestInterval) : Instant.Never;
        foreach (var other in peers.Up)
            NextDeadline = Instant.Min(NextDeadline, Instant.Max(Due(peers[other]), sentAt + Interval(peers[other])));
        foreach (var other in Down)
        {
            var due = Instant.Max(sentAt + Interval(peers[other]), sentAt + ShortestIntervalAlone);
            if (Instant.Max(due, step.Now) < AsksUntil(peers[other]))
                NextDeadline = Instant.Min(NextDeadline, due);
        }
    }

    /// <summary>Until its grant expires, an answer of a peer that counts as dead still prevents the takeover.</summary>
    private Instant AsksUntil(Peer down)
    {
        if (down.Last is not { ShutDown: false } last)
            return Instant.Past;
        var grantExpiresAt = down.AliveAt(cluster.Keepalive) + LeaseMath.Grant(last.Lease);
        return peers.Up.IsEmpty && cluster.HeartbeatsAreCheap ? grantExpiresAt + AskingAlone : grantExpiresAt;
    }

    /// <summary>A poll leaves time for its answer, so that a slow or overloaded peer gets fewer.</summary>
    private TimeSpan Interval(Peer peer) => new(Math.Clamp(peer.RoundTrip.Ticks, ShortestInterval.Ticks, LongestInterval.Ticks));

    private Instant Due(Peer peer) => peer.AliveAt(cluster.Keepalive) + cluster.Deadtime > step.Now
        ? Instant.Min(ChangeDue(peer), peer.UpUntil(cluster.Deadtime) - Lead(peer))
        : Instant.Never;

    /// <summary>How long before deadtime the polls begin.</summary>
    private TimeSpan Lead(Peer peer) =>
        new(Math.Max(Attempts * (LongestInterval + peer.RoundTrip).Ticks, peer.LosesPackets ? LeastLeadUnderLoss.Ticks : 0)
            + (peer.LosesPackets && cluster.HeartbeatsAreCheap ? Spare.Ticks : 0));

    /// <summary>A takeover is a chain of changes, and each one that is lost would hold it up until the next keepalive.</summary>
    private Instant ChangeDue(Peer peer) =>
        peer.LosesPackets && peer.EchoedSequence < _change && peers.Sent.At(_change) is var at && step.Now < at + cluster.Keepalive
            ? at + Interval(peer)
            : Instant.Never;
}
