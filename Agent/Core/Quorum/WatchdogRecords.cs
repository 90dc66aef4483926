using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Quorum;

/// <summary>
/// Stores which peers have an armed watchdog, so that this survives a power loss of all nodes. A record is erased from the disk before its
/// node gets a grant with a longer timeout or none, and a lease needs grants from a quorum. So while a quorum has a record, the node runs
/// nothing that its watchdog would not end. docs/dev/protocol.md has the argument.
/// </summary>
internal sealed class WatchdogRecords
{
    private readonly StepContext _step;
    private readonly ClusterConfig _cluster;
    private readonly LocalNode _self;
    private readonly PeerTable _peers;
    private readonly Electorate _quorum;
    private readonly WatchdogRecord?[] _records = new WatchdogRecord?[Roster.Capacity];

    /// <summary>The shortest timeout that the disk may have for a node; zero: none.</summary>
    private readonly TimeSpan[] _binding = new TimeSpan[Roster.Capacity];

    /// <summary>What a peer's heartbeats claim, and this node's first packet after they began to.</summary>
    private readonly (ulong Incarnation, TimeSpan Timeout, ulong Votes, ulong Sequence)[] _claims =
        new (ulong, TimeSpan, ulong, ulong)[Roster.Capacity];

    private NodeSet _unconfirmed;

    public WatchdogRecords(
        StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, Electorate quorum, IReadOnlyList<WatchdogRecord> onDisk)
    {
        (_step, _cluster, _self, _peers) = (step, cluster, self, peers);
        (_quorum, Records) = (quorum, onDisk);
        foreach (var record in onDisk)
        {
            if (cluster.Roster.IndexOf(record.Node) is >= 0 and var other && other != cluster.Self)
                (_records[other], _binding[other]) = (record, record.Timeout);
        }
    }

    /// <summary>As last written, or being written.</summary>
    public IReadOnlyList<WatchdogRecord> Records { get; private set; }

    /// <summary>The peer's next packet may confirm a record, even if it only repeats the last one.</summary>
    public bool Awaits(int other) => _unconfirmed.Contains(other);

    /// <summary>No record that may be on disk forbids a grant for this packet.</summary>
    public bool MayGrant(Heartbeat packet) => _binding[packet.Sender] == TimeSpan.Zero || IsWithin(packet, _binding[packet.Sender]);

    /// <summary>For heartbeats, by name: the records of the nodes outside the view.</summary>
    public ImmutableArray<WatchdogEntry> Entries(NodeSet view)
    {
        List<WatchdogEntry>? entries = null;
        foreach (var other in _cluster.Nodes - view)
        {
            if (Own(other) is { Ticks: > 0 } timeout)
                (entries ??= []).Add(new WatchdogEntry(_cluster.Name(other), timeout));
        }

        return entries is null ? [] : [.. entries.OrderBy(entry => entry.Node, StringComparer.Ordinal)];
    }

    /// <summary>The longest timeout in the records of the view's members, if those that have one are a quorum; otherwise zero.</summary>
    public TimeSpan OfQuorum(NodeSet view, int other)
    {
        var (longest, vouching) = (TimeSpan.Zero, NodeSet.None);
        foreach (var member in view)
        {
            var timeout = member == _cluster.Self ? Own(other) : Reported(member, other);
            if (timeout > TimeSpan.Zero)
                (longest, vouching) = (timeout > longest ? timeout : longest, vouching.With(member));
        }

        return _quorum.Quorate(vouching) ? longest : TimeSpan.Zero;
    }

    /// <summary>True when <see cref="Records"/> has changed and must be written.</summary>
    public bool Update()
    {
        var changed = false;
        _unconfirmed = NodeSet.None;
        foreach (var other in _cluster.Known.Without(_cluster.Self))
        {
            var record = RecordOf(other);
            changed |= record != _records[other];
            _records[other] = record;
            if (record is not null && (_binding[other] == TimeSpan.Zero || record.Timeout < _binding[other]))
                _binding[other] = record.Timeout;
        }

        if (changed)
            Records = _records.OfType<WatchdogRecord>().ToList();
        return changed;
    }

    /// <summary>Only the newest list counts: an older one may be followed by a write that is still under way.</summary>
    public void Persisted(StatePersisted state)
    {
        if (!ReferenceEquals(state.Watchdogs, Records))
            return;
        for (var other = 0; other < _cluster.Roster.Count; other++)
        {
            var timeout = _records[other]?.Timeout ?? TimeSpan.Zero;
            _step.Changed |= timeout != _binding[other]; // the node may be waiting for a grant
            _binding[other] = timeout;
        }
    }

    private static bool IsWithin(Heartbeat packet, TimeSpan timeout) => packet.Watchdog > TimeSpan.Zero && packet.Watchdog <= timeout;

    /// <summary>A record says nothing where a node runs without grants, nor under other votes, whose quorums need not intersect.</summary>
    private bool Holds(WatchdogRecord record) => record.Votes == _quorum.State.Since && NeedsGrants;

    private bool NeedsGrants => _quorum.State.Since > 0 && _quorum.Exclusive && !_quorum.AlwaysNeedsFencing;

    private TimeSpan Own(int other) => _records[other] is { } record && Holds(record) ? record.Timeout : TimeSpan.Zero;

    private TimeSpan Reported(int member, int other) => _peers[member].Last is { } last && last.Votes.Since == _quorum.State.Since
        ? last.Watchdogs.FirstOrDefault(entry => entry.Node == _cluster.Name(other)).Timeout
        : TimeSpan.Zero;

    private WatchdogRecord? RecordOf(int other)
    {
        if (!NeedsGrants || !_cluster.Nodes.Contains(other))
            return null;
        var kept = _records[other] is { } record && Holds(record) ? record : null;
        if (_peers[other].Last is not { } last)
            return kept;
        var confirmed = IsConfirmed(other, last);
        if (last.Watchdog == TimeSpan.Zero)
            return null;
        if (kept?.Timeout == last.Watchdog)
            return kept;
        if (confirmed)
            return new WatchdogRecord(_cluster.Name(other), last.Watchdog, _quorum.State.Since);
        _unconfirmed = _unconfirmed.With(other);
        return kept is not null && IsWithin(last, kept.Timeout) ? kept : null;
    }

    /// <summary>A delayed packet may come from an agent that has been replaced since. An echo of a later packet rules that out.</summary>
    private bool IsConfirmed(int other, Heartbeat last)
    {
        ref var claim = ref _claims[other];
        if ((claim.Incarnation, claim.Timeout, claim.Votes) != (last.Incarnation, last.Watchdog, _quorum.State.Since))
            claim = (last.Incarnation, last.Watchdog, _quorum.State.Since, _peers.Sent.Next);
        return last.EchoOf(_cluster.Self, _self.Incarnation)?.Sequence >= claim.Sequence;
    }
}
