using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// A node's right to run, reckoned a second time and only from what it sent and heard: until when a quorum has promised, by the node's own clock.
/// </summary>
public sealed class LeaseWitness(AgentProcess process)
{
    private readonly AgentProcess _process = process;
    private const int SentKept = 1_024;
    private const int DueKept = 256;

    private readonly (ulong Sequence, Instant Asked, Instant Due)[] _sent = new (ulong, Instant, Instant)[SentKept];
    private readonly Instant[] _promisedUntil = NewTable();

    /// <summary>What was due, by whom and from when on, as it was heard; older words are in the table.</summary>
    private readonly Queue<(Instant Known, int Node, Instant Until)> _due = new(DueKept);
    private readonly Instant[] _dueBefore = NewTable();
    private readonly Heartbeat?[] _heard = new Heartbeat?[Roster.Capacity];
    private readonly int _self = process.Core.Roster.IndexOf(process.Machine.Name);
    private Instant _until = Instant.Past;
    private LeaseWitness? _previous;
    private ulong _releasedUpTo;
    private NodeSet _reachPing;

    /// <summary>Since when this node or a grantor has reached the ping group. The policy ping gives no lease without that.</summary>
    private Instant _pingSince = Instant.Past;

    /// <value>The most that the promises allow, by the node's clock; without end where who loses quorum goes on.</value>
    public Instant Until
    {
        get
        {
            Reckon();
            return RunsWithoutQuorum ? Instant.Never : _until;
        }
    }

    /// <summary>Promises only grow, so it is enough to count them when somebody asks, and before other votes count.</summary>
    /// <remarks>What a node gave itself while it could go on without quorum lasts: a change of that waits for longer.</remarks>
    public void Reckon() => _until = Instant.Max(Instant.Max(_until, WithQuorum(_promisedUntil)), RunsWithoutQuorum ? _process.Core.LeaseEnd : Instant.Past);

    private bool RunsWithoutQuorum => _process.Core.QuorumRules.All(rule => rule.Traits.HasFlag(QuorumTraits.RunsWithoutQuorum));

    /// <summary>
    /// The least that was due to the node, as it was known some time ago: a host needs a moment to act. A packet may ask for more than the
    /// node's own deadtime, to make up for an older, longer one; nobody has to use that.
    /// </summary>
    public Instant DueUntil(Instant before)
    {
        if (_pingSince > before && _process.Core.QuorumRules.Any(rule => rule.Traits.HasFlag(QuorumTraits.PingDecides)))
            return Instant.Past;
        var due = _dueBefore.ToArray();
        foreach (var (known, node, until) in _due)
        {
            if (known <= before)
                due[node] = Instant.Max(due[node], until);
        }

        return Instant.Max(WithQuorum(due), _previous?.DueUntil(before) ?? Instant.Past);
    }

    /// <summary>
    /// A planned restart hands over a finished lease. Single promises to two processes never add up to a quorum, for <see cref="Until"/> and
    /// <see cref="DueUntil"/> alike; otherwise more could be due than is allowed.
    /// </summary>
    public void Inherit(LeaseWitness old)
    {
        old.Reckon();
        (_until, _pingSince) = (old._until, old._pingSince);
        _previous = old;
    }

    public void Sent(Heartbeat packet)
    {
        var now = _process.Machine.Now;
        _pingSince = packet.ReachesPing || !(packet.Up & _reachPing).IsEmpty ? Instant.Min(_pingSince, now) : Instant.Never;
        if (packet.LeaseReleased)
        {
            Release(packet.Sequence, now);
            return;
        }

        var deadtime = TimeSpan.FromMilliseconds(_process.Machine.Topology.Timing.DeadtimeMs);
        // Every grant has a margin for a late timer, which a kernel with eBPF may use as lease.
        var allowed = packet.Lease + TimeSpan.FromMilliseconds(_process.Machine.Kernel is { HasFilter: true, HasEbpf: true } ? 7 : 0);
        _sent[packet.Sequence % SentKept] = (packet.Sequence, now + allowed, now + (packet.Lease < deadtime ? packet.Lease : deadtime));
        // A node hears itself.
        _promisedUntil[_self] = now + allowed;
        // A node without a view supports nobody, and itself only after a planned restart.
        if (!packet.Accepted.Id.IsNone || _previous is not null)
            Due(_self, now + deadtime);
    }

    /// <summary>Grants for this packet and all before it are void.</summary>
    private void Release(ulong sequence, Instant now)
    {
        _releasedUpTo = sequence;
        _until = Instant.Min(_until, now);
        _due.Clear();
        _previous = null;
        Array.Fill(_promisedUntil, Instant.Past);
        Array.Fill(_dueBefore, Instant.Past);
    }

    /// <summary>A promise holds whatever the node makes of the packet that brings it.</summary>
    public void Hear(Heartbeat packet)
    {
        if (ReferenceEquals(_heard[packet.Sender], packet))
            return; // by another path
        _heard[packet.Sender] = packet;
        if (Promise(packet) is { } promise)
            _promisedUntil[packet.Sender] = Instant.Max(_promisedUntil[packet.Sender], promise.Asked);
    }

    /// <summary>What the node has to act on: not what was overtaken or is not proved.</summary>
    public void Believe(Heartbeat packet)
    {
        _reachPing = packet.ReachesPing && Promise(packet) is not null
            ? _reachPing.With(packet.Sender)
            : _reachPing.Without(packet.Sender);
        if (Promise(packet) is { } promise)
            Due(packet.Sender, promise.Due);
    }

    private void Due(int node, Instant until)
    {
        if (_due.Count == DueKept)
        {
            var old = _due.Dequeue();
            _dueBefore[old.Node] = Instant.Max(_dueBefore[old.Node], old.Until);
        }

        _due.Enqueue((_process.Machine.Now, node, until));
    }

    private (Instant Asked, Instant Due)? Promise(Heartbeat packet) =>
        packet.EchoOf(_self, _process.Incarnation) is { Granted: true, Sequence: var sequence } && _sent[sequence % SentKept] is var mine && mine.Sequence == sequence
            && sequence > _releasedUpTo
            ? (mine.Asked, mine.Due)
            : null;

    private Instant WithQuorum(Instant[] until)
    {
        var all = new NodeSet((1UL << _process.Core.Roster.Count) - 1);
        return _process.Core.QuorumRules.Min(rule => rule.LatestWithQuorum(all, until));
    }

    private static Instant[] NewTable()
    {
        var table = new Instant[Roster.Capacity];
        Array.Fill(table, Instant.Past);
        return table;
    }
}
