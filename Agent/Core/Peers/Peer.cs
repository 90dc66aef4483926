using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Peers;

/// <summary>What this node knows of one peer from its packets.</summary>
internal sealed class Peer
{
    /// <summary>
    /// Replaced incarnations are refused while their successor is up, so that two agents with one name do not alternate. If a late packet
    /// of the older one has replaced the newer, its silence brings the newer back.
    /// </summary>
    private const int RetiredKept = 8;

    /// <summary>Packets after which a loss is forgotten.</summary>
    private const int LossMemory = 64;

    /// <summary>The latest 16 packets, because those of a burst may overtake each other.</summary>
    private const ulong MayBeUnderWay = 0xFFFF;

    private readonly List<ulong> _retired = [];

    /// <summary>Bit i: the packet i before the latest has arrived.</summary>
    private ulong _arrived = ulong.MaxValue;

    /// <summary>The latest packet of the accepted incarnation; null before the first.</summary>
    public Heartbeat? Last { get; private set; }

    public Instant ReceivedAt { get; private set; } = Instant.Past;

    /// <summary>From disk; it counts only while <see cref="Last"/> is null.</summary>
    public AbsentNode? Stored { get; set; }

    /// <summary>Its last known incarnation; 0: none.</summary>
    public ulong Incarnation => Last?.Incarnation ?? Stored?.Incarnation ?? 0;

    /// <summary>
    /// The latest packet of an incarnation that has not yet proved that it is live. It is echoed, and otherwise ignored.
    /// </summary>
    public Heartbeat? Candidate { get; private set; }

    public Instant CandidateReceivedAt { get; private set; } = Instant.Past;

    /// <summary>The highest of this node's sequence numbers that the peer has echoed.</summary>
    public ulong EchoedSequence { get; private set; }

    /// <summary>When this node sent that packet. The peer received it no earlier.</summary>
    public Instant EchoedSentAt { get; private set; } = Instant.Past;

    /// <summary>How long the peer had kept that packet when it last echoed it. It was alive for that much longer.</summary>
    private TimeSpan EchoHeld { get; set; }

    /// <summary>The lease that the peer's grants allow: the end requested by the latest packet that it granted.</summary>
    public Instant LeaseUntil { get; private set; } = Instant.Past;

    /// <summary>The same, counting only grants given in <see cref="GrantView"/>.</summary>
    public Instant LeaseInViewUntil { get; private set; } = Instant.Past;

    public ViewId GrantView { get; private set; } = ViewId.None;

    /// <summary>By whichever path was first, smoothed over eight packets (RFC 6298 section 2.3).</summary>
    public TimeSpan RoundTrip { get; private set; }

    /// <summary>One of its recent packets has arrived on no path.</summary>
    public bool LosesPackets => (_arrived | MayBeUnderWay) != ulong.MaxValue;

    public PathLog Paths { get; } = new();

    public bool Up { get; set; }

    /// <summary>For a delayed failback.</summary>
    public Instant UpSince { get; set; } = Instant.Never;

    /// <summary>Keepalives in a row without a packet, as logged.</summary>
    public int Missed { get; set; }

    public long MissedInAll { get; set; }

    /// <summary>Its latest report of a group; null: none.</summary>
    public GroupEntry? ReportOf(string group)
    {
        if (Last is null)
            return null;
        return GroupEntry.PositionIn(Last.Groups.AsSpan(), group) is >= 0 and var position ? Last.Groups[position] : null;
    }

    /// <summary>Restores what the previous process had received.</summary>
    public void Resume(Heartbeat last, Instant receivedAt, Instant echoedSentAt) =>
        (Last, ReceivedAt, EchoedSentAt) = (last, receivedAt, echoedSentAt);

    /// <summary>This node has released the lease that rested on the peer's grants.</summary>
    public void ForgetGrants() => LeaseUntil = LeaseInViewUntil = Instant.Past;

    public Instant UpUntil(TimeSpan deadtime) => EchoedSentAt + deadtime;

    /// <summary>A keepalive bounds the held time, because a peer that hears nothing repeats its last echo for ever.</summary>
    public Instant AliveAt(TimeSpan keepalive) => Instant.Min(EchoedSentAt + EchoHeld, EchoedSentAt + keepalive);

    /// <summary>
    /// A new agent cleans up only its own kernel. A packet from another boot may be a clone's, whose "stopped" proves nothing about the
    /// original. So the original must first be silent for the length of a grant.
    /// </summary>
    public bool MayRunOnAnotherKernel(Heartbeat packet, Instant now) =>
        Last is { Boot: not 0, ShutDown: false } last && packet.Boot != last.Boot && packet.Boot != 0
            && ReceivedAt + LeaseMath.Grant(last.Lease) > now;

    public Receipt Receive(Heartbeat packet, int path, Instant now, int self, ulong selfIncarnation, SentLog sent, TimeSpan deadtime)
    {
        if (Last is { } last && packet.Incarnation == last.Incarnation)
        {
            NoteArrival(packet.Sequence, last.Sequence);
            if (packet.Sequence <= last.Sequence)
                return ReceiveCopy(packet, path, now, self, selfIncarnation, sent);
            Accept(packet, path, now, self, selfIncarnation, sent);
            return Receipt.New;
        }

        if ((_retired.Contains(packet.Incarnation) && UpUntil(deadtime) > now)
            || (Candidate is { } older && packet.Incarnation == older.Incarnation && packet.Sequence <= older.Sequence))
            return Receipt.Replayed;
        Candidate = packet;
        CandidateReceivedAt = now;
        if (!ProvesLive(packet, now, self, selfIncarnation, sent, deadtime))
            return Receipt.Unproven;
        if (Last is { } replaced)
        {
            _retired.Remove(packet.Incarnation);
            _retired.Add(replaced.Incarnation);
            if (_retired.Count > RetiredKept)
                _retired.RemoveAt(0);
        }

        Candidate = null;
        Accept(packet, path, now, self, selfIncarnation, sent);
        return Receipt.NewIncarnation;
    }

    private void NoteArrival(ulong sequence, ulong latest)
    {
        if (sequence > latest)
            _arrived = sequence - latest < LossMemory ? (_arrived << (int)(sequence - latest)) | 1 : 1;
        else if (latest - sequence < LossMemory)
            _arrived |= 1UL << (int)(latest - sequence); // overtaken, not lost
    }

    /// <summary>A copy of a packet updates only the statistics of its path.</summary>
    private Receipt ReceiveCopy(Heartbeat packet, int path, Instant now, int self, ulong selfIncarnation, SentLog sent)
    {
        if (!Paths.Receive(path, packet.Incarnation, packet.Sequence, now))
            return Receipt.Replayed;
        if (packet.EchoOf(self, selfIncarnation) is { } echo && sent.At(echo.Sequence) is var sentAt && sentAt != Instant.Past)
            Paths.Measured(path, now - sentAt - echo.Held);
        return Receipt.Copy;
    }

    private static bool ProvesLive(Heartbeat packet, Instant now, int self, ulong selfIncarnation, SentLog sent, TimeSpan deadtime) =>
        packet.EchoOf(self, selfIncarnation) is { } echo && sent.At(echo.Sequence) + deadtime > now;

    private void Accept(Heartbeat packet, int path, Instant now, int self, ulong selfIncarnation, SentLog sent)
    {
        Last = packet;
        ReceivedAt = now;
        Paths.Receive(path, packet.Incarnation, packet.Sequence, now);
        if (packet.EchoOf(self, selfIncarnation) is not { } echo)
            return;
        var sentAt = sent.At(echo.Sequence);
        if (sentAt == Instant.Past)
            return;
        EchoedSequence = Math.Max(EchoedSequence, echo.Sequence);
        EchoedSentAt = Instant.Max(EchoedSentAt, sentAt);
        EchoHeld = sentAt == EchoedSentAt ? Instant.Min(sentAt + echo.Held, now) - sentAt : TimeSpan.Zero;
        Paths.ReceivedByPeer = echo.Paths;
        var roundTrip = now - sentAt - echo.Held;
        Paths.Measured(path, roundTrip);
        if (roundTrip >= TimeSpan.Zero && roundTrip < packet.Lease) // a longer one measures a pause, not the network
            RoundTrip += new TimeSpan((roundTrip - RoundTrip).Ticks / 8);
        if (!echo.Granted)
            return;
        var until = sent.LeaseEnd(echo.Sequence);
        LeaseUntil = Instant.Max(LeaseUntil, until);
        LeaseInViewUntil = GrantView == packet.Accepted.Id ? Instant.Max(LeaseInViewUntil, until) : until;
        GrantView = packet.Accepted.Id;
    }
}

internal enum Receipt
{
    /// <summary>Accepted.</summary>
    New,

    /// <summary>Accepted, from an agent that has restarted.</summary>
    NewIncarnation,

    /// <summary>The same packet by another path.</summary>
    Copy,

    /// <summary>Its sequence is not above the highest received. It is dropped and counted.</summary>
    Replayed,

    /// <summary>From an incarnation that has not yet echoed a recent packet of this node.</summary>
    Unproven,
}
