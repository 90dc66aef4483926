using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Core.Fencing;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Agent.Core.Replication;
using ClusterPortal.Agent.Core.Shutdown;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core;

/// <summary>
/// The decisions of one node: membership, quorum, lease, coordinator, orders. No I/O, no clock, no randomness: the same inputs at the
/// same moments give the same effects, in the agent, in the simulator and in the portal's previews. Not thread-safe.
/// </summary>
public sealed partial class ClusterNode
{
    /// <summary>Packets beyond the regular ones that news may cause within one keepalive.</summary>
    private const int MostNewsPerKeepalive = 64;

    private readonly NodeContext _node;
    private readonly Connectivity _connectivity;
    private readonly ViewAgreement _views;
    private readonly LeaseGrants _support;
    private readonly LocalGroups _groups;
    private readonly Clones _clones;
    private readonly Notifications _notifications;
    private readonly Fencer _fencing;
    private readonly Coordinator _coordinator;
    private readonly AbsentNodes _lastLives;
    private readonly Replicas _replicas;
    private readonly Departure _departure;
    private readonly Withdrawal _withdrawal;
    private readonly HeartbeatWatch _watch;
    private readonly Polls _polls;
    private readonly Counters _counters = new();
    private readonly Func<int, int> _runningAt;
    private readonly Func<int, bool> _acceptedBy;
    private readonly uint _boot;
    private readonly TimeSpan _addressesLinger;
    private Instant _nextKeepalive;
    private int _news;
    private bool _hadLease;

    /// <summary>What an earlier life left running goes on for as long as a start may take to find the others.</summary>
    private Instant _mayRunLeaselessUntil;
    private bool _toldHandover;
    private bool _quorate;
    private NodeSet _toldPartition;
    private Instant _tellPartitionAt = Instant.Never;
    private Instant _settleAt = Instant.Past;
    private Instant _settleSurelyAt = Instant.Past;
    private bool _waits;
    private TimeSpan _excused;

    public ClusterNode(NodeStart start, Instant now)
    {
        ArgumentNullException.ThrowIfNull(start);
        _node = new NodeContext(start, Roster) { Now = now, Started = now, Standby = start.Standby };
        Revision = start.Revision;
        RevisionHash = start.RevisionHash;
        (_boot, _addressesLinger) = (start.Boot, start.AddressesLinger);
        Watchdog = start.Watchdog;
        var rule = new QuorumRule(start.Topology, Roster, start.Revision);
        var quarantine = Quarantine(start, rule);
        var onDisk = start.Persisted?.LongestGrant ?? TimeSpan.Zero;
        _node.Quorum = new Electorate(_node, rule, start.Persisted?.Votes, now + quarantine);
        _connectivity = new Connectivity(_node);
        _views = new ViewAgreement(_node, start.Persisted?.TermCeiling ?? 0);
        _support = new LeaseGrants(_node, onDisk, start.Persisted?.Grantees ?? [], start.Handover is null || OneVoteIsEnough(start, rule) || !Remembers(start) ? quarantine : TimeSpan.Zero)
        {
            GrantsUnknown = !Remembers(start),
        };
        _groups = new LocalGroups(_node);
        _clones = new Clones(_node, _groups);
        _notifications = new Notifications(_node, _groups, start.Handover);
        _fencing = new Fencer(_node, _groups);
        _coordinator = new Coordinator(_node, _views, _support, _groups, _fencing);
        _lastLives = new AbsentNodes(_node, _support, _fencing, start.Persisted?.AbsentNodes ?? []);
        _replicas = new Replicas(_node, _views, start.Persisted?.Replicas ?? []);
        _departure = new Departure(_node, _views, _groups, _coordinator);
        _withdrawal = new Withdrawal(_node, _views, _groups, _departure);
        _watch = new HeartbeatWatch(_node);
        _polls = new Polls(_node);
        (_runningAt, _acceptedBy) = (RunningAt, _views.AcceptedBy);
        _groups.Follow();
        _groups.Find(start.LeftRunning);
        _groups.Find(start.Unstopped);
        _mayRunLeaselessUntil = now + quarantine + TimeSpan.FromMilliseconds(start.Topology.Timing.InitdeadMs);
        _nextKeepalive = now;
        NextDeadline = now;
        if (start.Handover is { } handover)
            TakeOver(handover);
    }

    /// <summary>Local indexes of node names; the packet codec needs it.</summary>
    public Roster Roster { get; } = new();

    /// <summary>When to call <see cref="Step"/> with a <see cref="Tick"/>, at the latest.</summary>
    public Instant NextDeadline { get; private set; }

    /// <summary>Until when this node may run groups, by its own clock; long ago when it may not.</summary>
    public Instant LeaseEnd { get; private set; } = Instant.Past;

    /// <summary>The view this node accepted last.</summary>
    public View AcceptedView => _views.Accepted;

    /// <summary>A quorum of each of these is a quorum for this node: more than one while votes change.</summary>
    public IReadOnlyList<QuorumRule> QuorumRules => _node.Quorum.Counted;

    /// <summary>The packet is the newest that this node believes of its sender.</summary>
    public bool IsLatest(Heartbeat packet) => packet is not null && ReferenceEquals(_node.Peer(packet.Sender).Last, packet);

    /// <summary>It has left the cluster because its disk fails. Only a new incarnation can return.</summary>
    public bool Withdrawn => _withdrawal.Done;

    public long Revision { get; private set; }

    private ulong RevisionHash { get; set; }

    /// <summary>What others promise beyond deadtime.</summary>
    private TimeSpan PromiseMargin => _node.Topology.Safety == Safety.Fast ? TimeSpan.Zero : _addressesLinger;

    private TimeSpan Watchdog { get; }

    /// <summary>
    /// Whether the machine's watchdog may be fed at this moment: while the right to run lasts, and while nothing runs here that would
    /// outlive it. Others count on the reset that follows.
    /// </summary>
    public bool MayFeedWatchdog(Instant now) => (_hadLease && LeaseEnd > now) || !_groups.AnyOutlivesLease || WatchdogSuspended;

    /// <summary>
    /// A resource whose state is unknown after every boot would reset the machine each time, before it gets its first lease. Heartbeats
    /// name no watchdog meanwhile, so nobody counts on a reset.
    /// </summary>
    private bool WatchdogSuspended => LeaseEnd == Instant.Past && _groups.OnlyForeignRuns;

    /// <summary>One input, its consequences added to <paramref name="effects"/> in the order they are to be carried out.</summary>
    public void Step(NodeInput input, Instant now, List<Effect> effects)
    {
        ArgumentNullException.ThrowIfNull(input);
        ArgumentNullException.ThrowIfNull(effects);
        _node.Now = Instant.Max(now, _node.Now);
        _node.Effects = effects;
        NoticeLateness();
        // First of all: what is over is over, whatever the input says.
        EndLeaseWhenDue();
        var follows = input switch
        {
            PacketReceived heard => Hear(heard),
            Tick => _waits ? Consequence.Any : Consequence.Lease,
            _ => Consequence.Any,
        };
        if (follows == Consequence.Any || SettlingIsDue())
        {
            Take(input);
            Settle(mayAccuse: input is Tick);
        }
        else if (follows == Consequence.Lease)
        {
            RenewLease();
        }

        Send();
        var leaseDue = _hadLease ? LeaseDue : Instant.Never;
        NextDeadline = Instant.Min(Instant.Min(_nextKeepalive, _polls.NextDeadline), Instant.Min(_settleAt, leaseDue));
    }

    /// <summary>Whether time alone has changed what was settled. Of most that is waited for, silence, packets have put the end off.</summary>
    private bool SettlingIsDue()
    {
        if (_node.Now < _settleAt)
            return false;
        _settleAt = Instant.Min(_settleSurelyAt, Silence());
        return _node.Now >= _settleAt;
    }

    /// <summary>When somebody's silence will mean something.</summary>
    private Instant Silence() => Instant.Min(_connectivity.NextDeath(), _watch.NextDeadline());

    private void SettleNow() => _settleAt = _settleSurelyAt = _node.Now;

    private void Take(NodeInput input)
    {
        switch (input)
        {
            case RevisionStored revision: Follow(revision); break;
            case GroupResult or GroupFailure or ResourceEnded or ProbeResult or MigrationResult: TakeResult(input); break;
            case StatePersisted persisted: Persisted(persisted); break;
            case DiskChanged disk: _withdrawal.DiskFails = disk.Fails; break;
            case FilterExpired: LoseLease("gate-lost"); break;
            case StandbyChanged standby: SetStandby(standby); break;
            case MoveRequested move: _coordinator.Moves.Ask(move.Group, move.Target is null ? -1 : Roster.IndexOf(move.Target)); break;
            case CleanupRequested cleanup: _groups.Cleanup(cleanup.Group); break;
            case FailuresKnown known: _groups.Assume(known); break;
            case RestartRequested restart: _groups.Restart(restart.Group); break;
            case FenceRequested or NodeFenced or FenceFailed: TakeFencing(input); break;
            case PingScoreChanged ping: SetPingScore(ping); break;
            case ConditionsChanged conditions: _groups.Follow(conditions); break;
            case ReplicaObserved observed: _replicas.Observe(observed); break;
            case ReplicaAccepted accepted: _replicas.Accept(accepted); break;
            case InputBatch batch: TakeAll(batch); break;
            case RestartPlanned: (_longLeaseUntil, _node.Changed) = (_node.Now + LeaseMath.ForRestart, true); break;
            case StopRequested: _departure.Begin(); break;
            default: break;
        }
    }

    private void TakeResult(NodeInput input)
    {
        switch (input)
        {
            case GroupResult result: _groups.Ended(result); break;
            case GroupFailure failure: _groups.Failed(failure); break;
            case ResourceEnded ended: _groups.Unblock(ended); break;
            case ProbeResult probe: _groups.Probed(probe); break;
            case MigrationResult migration: _groups.Migrated(migration); break;
            default: break;
        }
    }

    private void TakeFencing(NodeInput input)
    {
        switch (input)
        {
            case FenceRequested wanted when Roster.IndexOf(wanted.Node) is >= 0 and var other: _fencing.Ask(other); break;
            case NodeFenced fenced when Roster.IndexOf(fenced.Node) is >= 0 and var other: _fencing.Fenced(other); break;
            case FenceFailed failed when Roster.IndexOf(failed.Node) is >= 0 and var other: _fencing.Failed(other, failed.Error); break;
            default: break;
        }
    }

    private void TakeAll(InputBatch batch)
    {
        foreach (var input in batch.Inputs)
            Take(input);
    }

    private void Follow(RevisionStored revision)
    {
        if (revision.Number <= Revision)
        {
            _counters.Count("older-revision");
            return;
        }

        Revision = revision.Number;
        RevisionHash = revision.Hash;
        _node.Removed.Follow(revision.Topology);
        _node.SetTopology(revision.Topology, revision.Number);
        _node.Quorum.Follow(new QuorumRule(revision.Topology, Roster, revision.Number));
        _connectivity.Invalidate();
        _groups.Follow();
        _coordinator.Moves.Follow();
        _coordinator.Causes.ForgetUndeclared();
        _replicas.Follow();
        if (_node.Declared(_node.Self) is null)
            _groups.StopAll("revision");
        _node.Changed = true;
        _node.Emit(EventKind.RevisionApplied, EventSeverity.Info, ("revision", NodeContext.Text(revision.Number)));
    }

    private void Persisted(StatePersisted persisted)
    {
        _views.Persisted(persisted.TermCeiling);
        _support.Persisted(persisted);
        _lastLives.Persisted(persisted);
        _replicas.Persisted(persisted);
        if (_node.Quorum.Persisted(persisted.Votes))
            _connectivity.Invalidate();
    }

    /// <summary>
    /// How long a start takes everyone to hold a promise of this node. Without a word from disk as long as heartbeat waits, initdead.
    /// So it is where nobody's quorum keeps a booting machine, whose network may come up
    /// late, from taking over from the other.
    /// </summary>
    private TimeSpan Quarantine(NodeStart start, QuorumRule rule)
    {
        var initdead = TimeSpan.FromMilliseconds(start.Topology.Timing.InitdeadMs);
        var longest = start.Persisted?.LongestGrant ?? LeaseMath.Grant(TimeSpan.FromMilliseconds(start.Topology.Timing.DeadtimeMs) + PromiseMargin);
        return initdead > longest && (!Remembers(start) || OneVoteIsEnough(start, rule)) ? initdead : longest;
    }

    /// <summary>By what the revision declares, or by what counts until all have agreed on that.</summary>
    private static bool OneVoteIsEnough(NodeStart start, QuorumRule declared) =>
        !declared.Exclusive || (start.Persisted?.Votes is { } votes && (votes.Agreed.Traits | (votes.Pending?.Traits ?? QuorumTraits.None)).HasFlag(QuorumTraits.AnyVote));

    private static bool Remembers(NodeStart start) => start.Persisted is { GrantsUnknown: false };

    private void SetStandby(StandbyChanged standby)
    {
        if (_node.Standby == standby.Standby || _departure.Begun)
            return;
        _node.Standby = standby.Standby;
        _node.Changed = true;
        _node.Emit(standby.Standby ? EventKind.StandbySet : EventKind.StandbyCleared, EventSeverity.Info, ("by", standby.By));
    }

    private void SetPingScore(PingScoreChanged ping)
    {
        if (_node.PingScore == ping.Score && _node.ReachesPing == ping.QuorumGroupAnswers)
            return;
        (_node.PingScore, _node.ReachesPing) = (ping.Score, ping.QuorumGroupAnswers);
        _node.Changed = true;
    }

    /// <summary>Draws every consequence: each part reads what those before it have settled.</summary>
    /// <param name="mayAccuse">
    /// Whether a peer may be taken for dead. Only when time alone is the reason: after a pause, what peers have said meanwhile is heard first.
    /// </param>
    private void Settle(bool mayAccuse)
    {
        var (came, went) = _connectivity.Refresh(mayAccuse);
        _watch.Tell(came, went);
        _connectivity.ComputePartition(_runningAt);
        _views.Advance(_connectivity.Partition);
        TellPartition();
        _node.Quorum.Advance(_views, _support.Longest);
        _support.Follow(_views.Accepted, _acceptedBy);
        LeaveWhenExcluded();
        Persist(wanted: _lastLives.Update(_views.Accepted.Members));
        RenewLease();
        if (_replicas.Work())
            Persist(wanted: true);
        _groups.StopUnstopped();
        _groups.ForgetOldFailures();
        _groups.Probe();
        if (_node.Removed.Update(_fencing, _groups))
            Persist(wanted: true);
        _clones.Work(_hadLease && !_evicted && _views.Installed ? LeaseEnd : Instant.Past);
        _coordinator.Work();
        _waits = !(_departure.Done || Obey()) || _coordinator.Waits;
        _groups.Migrate(StartsUntil);
        _notifications.Work();
        _withdrawal.Consider(_connectivity.Partition, _node.Standby || _node.Declared(_node.Self) is { Standby: true });
        _departure.Work();
        if (_withdrawal.Finish())
        {
            // Without a view, the shutdown notice carries neither grants nor orders.
            _support.Follow(_views.Accepted, _acceptedBy);
            _coordinator.Work();
        }

        if (_lastLives.Update(_views.Accepted.Members))
            Persist(wanted: true); // fencing has learnt something
        _settleSurelyAt = Deadline();
        _settleAt = Instant.Min(_settleSurelyAt, Silence());
    }

    private int RunningAt(int member)
    {
        if (member == _node.Self)
            return _groups.Running;
        var (running, words) = (0, _node.Peer(member).Last!.Groups);
        for (var i = 0; i < words.Length; i++)
            running += words[i].State is GroupState.Stopped or GroupState.Failed ? 0 : 1;
        return running;
    }

    /// <summary>
    /// At once when it is an installed view, else when it has lasted: while nodes find out one after the other that a peer is silent,
    /// they differ for a moment that people need not see.
    /// </summary>
    private void TellPartition()
    {
        if (_connectivity.Agree())
            _tellPartitionAt = _node.Now + (_node.Keepalive * 2);
        var partition = _connectivity.Agreed;
        if (partition == _toldPartition || (_node.Now < _tellPartitionAt && !(_views.Installed && _views.Accepted.Members == partition)))
            return;
        _toldPartition = partition;
        var (quorate, rule) = (_node.Quorum.Quorate(partition), _node.Quorum.Deciding(partition));
        _node.Emit(EventKind.PartitionChanged, quorate ? EventSeverity.Info : EventSeverity.Warning,
            ("members", _node.Names(partition)),
            ("votes", NodeContext.Text(rule.Votes(partition))),
            ("needed", NodeContext.Text(rule.Needed)),
            ("quorate", quorate ? "true" : "false"));
        if (quorate != _quorate)
            _node.Emit(quorate ? EventKind.QuorumGained : EventKind.QuorumLost, quorate ? EventSeverity.Info : EventSeverity.Error);
        _quorate = quorate;
    }

    private void Persist(bool wanted)
    {
        var ceiling = _views.CeilingWanted();
        var longest = _support.LongestWanted();
        var names = _support.NamesWanted();
        var waited = _support.HasWaited(_views.Accepted);
        if (_node.Quorum.ToWrite() is null && ceiling == 0 && longest == TimeSpan.Zero && !names && !waited && !wanted)
            return;
        _node.Effects.Add(new PersistState(new StatePersisted(_views.CeilingAsked, _support.Longest)
        {
            Grantees = _support.Names,
            Votes = _node.Quorum.Record,
            GrantsUnknown = _support.GrantsUnknown,
            AbsentNodes = _lastLives.Asked,
            Replicas = _replicas.ToStore,
            Removed = _node.Removed.Stored,
            Nodes = _node.Removed.Nodes,
        }));
    }

    /// <summary>The end of the lease, unless the others may count this node as fenced.</summary>
    private Instant StartsUntil => _hadLease && !_evicted && !_fencing.MayCountAsOff(_views.Accepted.Members) ? LeaseEnd : Instant.Past;

    /// <summary>True: nothing is left that was ordered and could not be done yet.</summary>
    private bool Obey()
    {
        if (_views.Accepted.Id.IsNone)
            return true;
        var proposer = _views.Accepted.Id.Proposer;
        var orders = _coordinator.Orders;
        if (!_views.Coordinates)
        {
            if (!_node.Up.Contains(proposer) || _node.Peer(proposer).Last is not { } last
                || last.Accepted != _views.Accepted || last.Incarnation != _views.Accepted.Id.ProposerIncarnation)
                return true;
            orders = last.Orders;
            if (last.Revision == Revision)
                _groups.RestartUnextended(orders);
        }

        return orders.Length == 0 || _groups.Obey(orders, _views.Accepted, StartsUntil, _support.LeaseEndIn(_views.Accepted.Id));
    }

    /// <summary>When time alone may change what was settled, whatever is heard until then.</summary>
    private Instant Deadline()
    {
        var next = Instant.Min(_views.NextDeadline, _coordinator.NextDeadline);
        next = Instant.Min(next, Instant.Min(_groups.NextDeadline, _clones.NextDeadline));
        next = Instant.Min(next, Instant.Min(_support.NextRelease(), ReleaseDeadline));
        next = Instant.Min(next, Instant.Min(_node.Quorum.NextDeadline, _departure.NextDeadline));
        next = Instant.Min(next, _withdrawal.NextDeadline);
        if (_connectivity.Agreed != _toldPartition)
            next = Instant.Min(next, _tellPartitionAt);
        return next;
    }
}
