using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Core.Fencing;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Holding;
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
/// One node's state machine: it composes the parts of the core and steps them in order. It has no I/O, clock or randomness, so the same
/// inputs at the same times give the same effects in the agent, the simulator and the portal's predictions. Not thread-safe.
/// </summary>
public sealed partial class ClusterNode
{
    /// <summary>Limits the extra heartbeats that changes may cause within one keepalive.</summary>
    private const int MostUpdatesPerKeepalive = 64;

    private readonly StepContext _step;
    private readonly ClusterConfig _cluster;
    private readonly LocalNode _self;
    private readonly PeerTable _peers = new();
    private readonly Electorate _quorum;
    private readonly WatchdogRecords _watchdogs;
    private readonly LeaseGrants _grants;
    private readonly Connectivity _connectivity;
    private readonly ViewAgreement _views;
    private readonly NodeGroups _groups;
    private readonly GroupHolds _holds;
    private readonly Fencer _fencer;
    private readonly Confirmations _confirmations;
    private readonly AbsentNodes _absent;
    private readonly RemovedNodes _removed;
    private readonly Coordinator _coordinator;
    private readonly OwnLinks _links;
    private readonly OwnDismissal _dismissal;
    private readonly FormerNodes _formerNodes;
    private readonly Listening _listening;
    private readonly Latecomers _latecomers;
    private readonly Replicas _replicas;
    private readonly Attributes _attributes;
    private readonly PeerRecords _peerRecords;
    private readonly Records _records;
    private readonly Departure _departure;
    private readonly Withdrawal _withdrawal;
    private readonly HeartbeatWatch _watch;
    private readonly Standstills _standstills;
    private readonly Polls _polls;
    private readonly PromptGrants _promptGrants;
    private readonly Counters _counters = new();
    private readonly GroupStake _stakes = new();
    private readonly Func<int, int> _stakeOf;
    private readonly Func<int, bool> _acceptedBy;
    private readonly uint _boot;
    private readonly TimeSpan _addressesLinger;
    private Instant _nextKeepalive;
    private int _updates;
    private bool _hadLease;

    /// <summary>What an earlier incarnation left running may continue without a lease for as long as it can take to form a view.</summary>
    private Instant _mayRunLeaselessUntil;
    private bool _reportedHandover;
    private bool _quorate;
    private NodeSet _loggedPartition;
    private Instant _logPartitionAt = Instant.Never;
    private Instant _evaluateAt = Instant.Past;
    private Instant _fixedTimerAt = Instant.Past;
    private bool _waits;
    private TimeSpan _graceUsed;
    private TimeSpan _unneededMargin;

    public ClusterNode(NodeStart start, Instant now)
    {
        (start, _clusterId) = (WithoutForeignState(start), start.Cluster);
        var stored = start.Persisted;
        (_step, _cluster, _self) = (new StepContext { Now = now }, new ClusterConfig(start, Roster), new LocalNode(start, now));
        // The roster's order is that of a packet's table of names, so nodes enter it in a fixed order.
        foreach (var removed in stored?.Removed ?? [])
            _cluster.Learn(removed.Node);
        (RevisionHash, Watchdog, _boot, _addressesLinger) = (start.RevisionHash, start.Watchdog, start.Boot, start.AddressesLinger);
        var rule = new QuorumRule(start.Topology, Roster, start.Revision);
        var quarantine = Quarantine(start, rule);
        var inheritsGrants = start.Handover is not null && !OneVoteIsEnough(start, rule) && KnowsGrants(start);
        _quorum = new Electorate(_step, _cluster, _self, _peers, rule, stored?.Votes, now + quarantine);
        _watchdogs = new WatchdogRecords(_step, _cluster, _self, _peers, _quorum, stored?.Watchdogs ?? []);
        _grants = new LeaseGrants(
            _step, _cluster, _self, _peers, _quorum, _watchdogs, stored?.LongestGrant ?? TimeSpan.Zero, stored?.Grantees ?? [],
            inheritsGrants ? TimeSpan.Zero : quarantine)
        {
            GrantsUnknown = !KnowsGrants(start),
        };
        _connectivity = new Connectivity(_step, _cluster, _peers, _quorum);
        _views = new ViewAgreement(_step, _cluster, _self, _peers, _quorum, stored?.TermCeiling ?? 0);
        _latecomers = new Latecomers(_step, _cluster, _peers, _quorum, _views);
        _groups = new NodeGroups(_step, _cluster, _self, _peers, () => _quorum.Exclusive, LatestAttributes, start.Handover);
        _fencer = new Fencer(_step, _cluster, _self, _peers, _quorum, _groups.Table);
        _confirmations = new Confirmations(_step, _cluster, _self, _peers, _quorum, _grants, _groups.StopLimits, _fencer);
        _absent = new AbsentNodes(_step, _cluster, _peers, _quorum, _grants, _fencer, stored?.AbsentNodes ?? []);
        _removed = new RemovedNodes(_cluster, _peers, _quorum, stored, start.Topology);
        (_links, _dismissal) = (new OwnLinks(_step, _cluster, _peers), new OwnDismissal(_step, _cluster, _self, _peers, start));
        _formerNodes = new FormerNodes(_cluster, _self, _peers, _quorum);
        _listening = new Listening(_step, _cluster, _self, _quorum, _views, _links, _dismissal, _groups.Table);
        _peerRecords = new PeerRecords(_step, _cluster, stored?.PeerRecords ?? []);
        _replicas = new Replicas(_step, _cluster, _peers, _quorum, _views, _peerRecords, stored?.Replicas ?? []);
        _coordinator = new Coordinator(
            _step, _cluster, _self, _peers, _quorum, _views, _grants, _groups, _fencer, _confirmations, _removed, _watchdogs, _listening,
            _latecomers, () => _replicas.Entries, LatestAttributes);
        _attributes = ComposeAttributes(stored?.Attributes ?? AttributeRecord.None);
        _holds = new GroupHolds(_step, _cluster, _self, _peers, _views, _groups.Table, _groups.Control,
            new HeldDatabases(_cluster, LatestAttributes, start.SynchronousClones));
        _records = new Records(_step, _cluster, _quorum, _views, _replicas, _attributes, stored?.RecordsUnknown ?? true);
        _departure = new Departure(_step, _cluster, _self, _peers, _views, _groups.Table, _groups.Control, _coordinator);
        _withdrawal = new Withdrawal(_step, _cluster, _peers, _quorum, _views, _groups.Table, _departure);
        _watch = new HeartbeatWatch(_step, _cluster, _peers);
        _standstills = new Standstills(_step, _cluster);
        _polls = new Polls(_step, _cluster, _peers);
        _promptGrants = new PromptGrants(_step, _cluster, _peers, _quorum, _grants);
        (_stakeOf, _acceptedBy) = (StakeOf, _views.AcceptedBy);
        _mayRunLeaselessUntil = now + quarantine + _cluster.Initdead;
        _nextKeepalive = now;
        NextDeadline = now;
        Restore(start);
    }

    /// <summary>Local indexes of node names; the packet codec needs it.</summary>
    public Roster Roster { get; } = new();

    /// <summary>When to call <see cref="Step"/> with a <see cref="Tick"/>, at the latest.</summary>
    public Instant NextDeadline { get; private set; }

    /// <summary>Until when this node may run groups, by its own clock; in the past when it may not.</summary>
    public Instant LeaseEnd { get; private set; } = Instant.Past;

    /// <summary>The view this node accepted last.</summary>
    public View AcceptedView => _views.Accepted;

    /// <summary>A quorum of each of these is a quorum for this node: more than one while votes change.</summary>
    public IReadOnlyList<QuorumRule> QuorumRules => _quorum.Counted;

    /// <summary>The packet is the latest that this node has accepted from its sender.</summary>
    public bool IsLatest(Heartbeat packet) => packet is not null && ReferenceEquals(_peers[packet.Sender].Last, packet);

    /// <summary>It has left the cluster because its disk fails. Only a new incarnation can return.</summary>
    public bool Withdrawn => _withdrawal.Done;

    /// <summary>The list is replaced with each change.</summary>
    public IReadOnlyList<ServedYield> Yields => _groups.Yields.Stored;

    public long Revision => _cluster.Revision;

    private ulong RevisionHash { get; set; }

    /// <summary>How much longer than deadtime the requested grants are.</summary>
    private TimeSpan GrantMargin => _cluster.Topology.Safety == Safety.Fast ? TimeSpan.Zero : _addressesLinger;

    private TimeSpan Watchdog { get; }

    /// <summary>
    /// The timeout that the driver must keep its watchdog to. After a planned restart with a longer one, peers count on the old one until
    /// this incarnation has a lease of its own.
    /// </summary>
    public TimeSpan WatchdogInForce => _inheritedWatchdog > TimeSpan.Zero && _inheritedWatchdog < Watchdog ? _inheritedWatchdog : Watchdog;

    /// <summary>
    /// Whether the watchdog may be fed: while the lease lasts, or nothing runs here that would outlive it. Peers rely on the reset that
    /// follows otherwise.
    /// </summary>
    public bool MayFeedWatchdog(Instant now) => (_hadLease && LeaseEnd > now) || !_groups.Table.AnyOutlivesLease || WatchdogSuspended;

    /// <summary>
    /// A resource whose state is unknown after every boot would reset the machine each time, before it gets its first lease. Heartbeats
    /// name no watchdog meanwhile, so nobody counts on a reset.
    /// </summary>
    private bool WatchdogSuspended => LeaseEnd == Instant.Past && _groups.Table.OnlyForeignRuns;

    /// <summary>Processes one input, and appends its effects in the order in which they must be carried out.</summary>
    public void Step(NodeInput input, Instant now, List<Effect> effects)
    {
        _step.Now = Instant.Max(now, _step.Now);
        _step.Effects = effects;
        NoticeLateness();
        // First, so that no input can extend a lease that has already ended.
        EndLeaseWhenDue();
        var follows = Accept(input);
        if (follows == Consequence.Any || TimerHasExpired())
        {
            Take(input);
            Evaluate(mayDeclareDead: input is Tick);
        }
        else if (follows == Consequence.Lease)
        {
            RenewLease();
        }

        Send();
        var leaseDue = _hadLease ? LeaseDue : Instant.Never;
        NextDeadline = Instant.Min(Instant.Min(_nextKeepalive, _polls.NextDeadline), Instant.Min(_evaluateAt, leaseDue));
    }

    /// <summary>
    /// Whether a timer has expired since the last evaluation. Most are silence timers that later packets have extended, so they are
    /// recomputed first.
    /// </summary>
    private bool TimerHasExpired()
    {
        if (_step.Now < _evaluateAt)
            return false;
        _evaluateAt = Instant.Min(_fixedTimerAt, NextSilenceTimer());
        return _step.Now >= _evaluateAt;
    }

    /// <summary>When a peer's silence next counts as a missed heartbeat, a failed path or its death.</summary>
    private Instant NextSilenceTimer() => Instant.Min(_connectivity.NextDeath(), _watch.NextDeadline());

    private AttributeTable LatestAttributes() => _attributes.ToStore?.Table ?? AttributeTable.Empty;

    private Attributes ComposeAttributes(AttributeRecord onDisk) => new(
        _step, _cluster, _self, _peers, _views, _grants, _latecomers,
        new UnseenCopies(_step, _cluster, _peers, _views, _fencer, _groups.StopLimits), _groups.Roles,
        new AttributeRegister(_cluster, _peers, _quorum, _views, _peerRecords, onDisk),
        new AttributeWriter(_step, _cluster, _self, _boot, _peers, _views, new CloneSequencer(_step, _coordinator.Forecasts.Of)));

    private void Restore(NodeStart start)
    {
        _groups.Revisions.Apply();
        _groups.Proven.Restore(start.Persisted?.Proven ?? []);
        _groups.Yields.Restore(start);
        _groups.Inherited.AdoptRunning(start);
        _groups.Inherited.AdoptUnknown(start.Unstopped);
        if (start.Handover is { } handover)
            TakeOver(handover);
    }

    private void EvaluateNow() => _evaluateAt = _fixedTimerAt = _step.Now;

    private void TakeCommand(NodeInput input)
    {
        switch (input)
        {
            case StandbyChanged standby: SetStandby(standby); break;
            case MoveRequested move: RequestMove(move.Group, move.Target); break;
            case VotersLost lost: Recover(lost.Nodes); break;
            case ConfirmedOff or PeerProbed: _confirmations.Take(input); break;
            default: break;
        }
    }

    /// <summary>The confirmations come with the new rule, because fencing might switch a lost node on again.</summary>
    private void Recover(IReadOnlyList<string> lost)
    {
        var voters = lost.Select(Roster.IndexOf).Where(node => node >= 0).Aggregate(NodeSet.None, (set, node) => set.With(node));
        _views.RefuseTermsUpTo(_quorum.GiveUp(voters, _views.HighestKnownTerm));
        foreach (var node in lost)
            _fencer.Take(new NodeFenced(node));
    }

    private void Take(NodeInput input)
    {
        switch (input)
        {
            case RevisionStored revision: ApplyRevision(revision); break;
            case StatePersisted persisted: Persisted(persisted); break;
            case DiskChanged disk: _withdrawal.DiskFails = disk.Fails; break;
            case FilterChanged filter:
                _unneededMargin = filter.IsComplete ? LeaseMath.TimerAllowance : TimeSpan.Zero;
                break;
            case FilterExpired: LoseLease(StopReason.FilterExpired); break;
            case StandbyChanged or MoveRequested or VotersLost or ConfirmedOff or PeerProbed: TakeCommand(input); break;
            case FenceRequested or NodeFenced or FenceFailed: _fencer.Take(input); break;
            case PingScoreChanged ping: SetPingScore(ping); break;
            case LongestStopChanged stop:
                _step.Changed |= _self.LongestStop != stop.Longest;
                _self.LongestStop = stop.Longest;
                break;
            case LinksChanged links: _listening.Take(links); break;
            case ExclusionNotice notice: _dismissal.Take(notice, serves: _groups.Table.Running > 0); break;
            case PortalRevoked revoked: _dismissal.Take(revoked, serves: _groups.Table.Running > 0); break;
            case PortalAccepted: _dismissal.PortalAccepted(); break;
            case ReplicaObserved or ReplicaAccepted: _replicas.Take(input); break;
            case AttributeRequest request: _attributes.Take(request); break;
            case InputBatch batch: TakeAll(batch); break;
            case RestartPlanned: (_longLeaseUntil, _step.Changed) = (_step.Now + LeaseMath.ForRestart, true); break;
            case StopRequested: _departure.Begin(); break;
            default: _groups.Take(input); break;
        }
    }

    private void RequestMove(string group, string? target) =>
        _coordinator.Moves.Request(group, target is null ? -1 : Roster.IndexOf(target));

    private void TakeAll(InputBatch batch)
    {
        foreach (var input in batch.Inputs)
            Take(input);
    }

    private void ApplyRevision(RevisionStored revision)
    {
        if (revision.Number <= Revision)
        {
            _counters.Count("older-revision");
            return;
        }

        (RevisionHash, _dismissal.Removed) = (revision.Hash, revision.Removed);
        _removed.ApplyRevision(revision.Topology);
        _cluster.SetTopology(revision.Topology, revision.Number);
        var rule = new QuorumRule(revision.Topology, Roster, revision.Number);
        _quorum.ApplyRevision(rule);
        if (!rule.Exclusive)
            AwaitAdmitted();
        _connectivity.Invalidate();
        _groups.Revisions.Apply();
        _coordinator.ApplyRevision();
        _replicas.ApplyRevision();
        if (_cluster.Declared(_cluster.Self) is null)
            _groups.Control.StopAll(StopReason.Revision);
        _step.Changed = true;
        _step.Emit(EventKind.RevisionApplied, EventSeverity.Info, ("revision", EventField.Number(revision.Number)));
    }

    private void SetStandby(StandbyChanged standby)
    {
        _self.StandbyCause = null;
        if (_self.StandbyRequested == standby.Standby || _departure.Begun)
            return;
        _self.StandbyRequested = standby.Standby;
        _step.Changed = true;
        _step.Emit(standby.Standby ? EventKind.StandbySet : EventKind.StandbyCleared, EventSeverity.Info, ("by", standby.By));
    }

    private void SetPingScore(PingScoreChanged ping)
    {
        if (_self.PingScore == ping.Score && _self.ReachesPing == ping.QuorumGroupAnswers)
            return;
        if (ping.QuorumGroupAnswers && !_self.ReachesPing)
            _links.PingReturned();
        (_self.PingScore, _self.ReachesPing) = (ping.Score, ping.QuorumGroupAnswers);
        _step.Changed = true;
    }

    private void PersistGroupRecords()
    {
        if (_groups.Proven.Update(Revision))
            Persist(wanted: true);
        if (_groups.Yields.Update())
            Persist(wanted: true);
        if (_removed.Update(_fencer, _groups.Table))
            Persist(wanted: true);
    }

    /// <summary>Advances every part once. Each reads the results of those before it.</summary>
    /// <param name="mayDeclareDead">
    /// Only on a tick, when the waiting packets have been read. Otherwise this node's own pause would look like a peer's.
    /// </param>
    private void Evaluate(bool mayDeclareDead)
    {
        var (came, went) = _connectivity.Refresh(mayDeclareDead);
        _watch.Update(came, went);
        _connectivity.ComputePartition(_stakeOf);
        _views.Advance(_connectivity.Partition, _coordinator.Stall.TakeTurn(), _holds.WantsNewView);
        LogPartition();
        _quorum.Advance(_views.Installed ? _views.Accepted : View.None, _views.Coordinates, _grants.Longest, _records.ForChangeOfVoters());
        _grants.ApplyView(_views.Accepted, _acceptedBy);
        LeaveWhenExcluded();
        FollowDismissal();
        foreach (var group in _listening.Overtaken)
            _groups.Control.Stop(group, StopReason.Failed);
        var watchdogsChanged = _watchdogs.Update();
        Persist(wanted: _absent.Update(_views.Accepted.Members) || watchdogsChanged);
        RenewLease();
        _latecomers.Update(_hadLease);
        _confirmations.Advance(_hadLease && !_evicted);
        _holds.Advance(_hadLease && !_evicted);
        if (_replicas.Advance())
            Persist(wanted: true);
        _groups.Advance();
        PersistGroupRecords();
        _groups.Clones.Advance(_hadLease && !_evicted && _views.Installed ? LeaseEnd : Instant.Past, _latecomers.IsRecovering,
            silentMembers: _hadLease ? _views.Accepted.Members - _peers.Up : NodeSet.None);
        _groups.Retries.Advance(StartsUntil);
        _coordinator.Advance();
        _waits = !(_departure.Done || Obey()) || _coordinator.Waits;
        _groups.Migrations.Advance(StartsUntil);
        _groups.Notifications.Advance();
        _promptGrants.FindOwners(_groups.Table.Reports());
        _withdrawal.Consider(_connectivity.Partition, _self.Standby || _cluster.Declared(_cluster.Self) is { Standby: true });
        _departure.Advance();
        if (_withdrawal.Finish())
        {
            // Without a view, the shutdown notice carries neither grants nor orders.
            _grants.ApplyView(_views.Accepted, _acceptedBy);
            _coordinator.Advance();
        }

        if (_absent.Update(_views.Accepted.Members))
            Persist(wanted: true); // a node was found to be fenced
        var attributesChanged = _attributes.Advance(_hadLease && !_evicted && !_quorum.RunsWithoutQuorum);
        Persist(wanted: _records.Advance() || attributesChanged || _peerRecords.WriteAt <= _step.Now);
        _fixedTimerAt = Deadline();
        _evaluateAt = Instant.Min(_fixedTimerAt, NextSilenceTimer());
    }

    private int StakeOf(int member)
    {
        if (member != _cluster.Self)
            return _stakes.OfPeer(member, _peers[member].Last!.Groups);
        var stake = 0;
        foreach (var group in _groups.Table.All)
            stake += GroupStake.Of(group.State);
        return stake;
    }

    /// <summary>The end of the lease, unless peers may count this node as fenced.</summary>
    private Instant StartsUntil =>
        _hadLease && !_evicted && !_self.Dismissed && !_listening.HoldsOrders && !_fencer.MayCountAsOff(_views.Accepted.Members)
            ? LeaseEnd
            : Instant.Past;

    /// <summary>False while an order cannot be obeyed yet.</summary>
    private bool Obey()
    {
        if (_views.Accepted.Id.IsNone)
            return true;
        var proposer = _views.Accepted.Id.Proposer;
        var orders = _coordinator.Orders;
        if (!_views.Coordinates)
        {
            if (!_peers.Up.Contains(proposer) || _peers[proposer].Last is not { } last
                || last.Accepted != _views.Accepted || last.Incarnation != _views.Accepted.Id.ProposerIncarnation)
                return true;
            orders = last.Orders;
        }

        var view = _views.Accepted;
        return orders.Length == 0 || _groups.Orders.Obey(orders, new OrderContext(
            view.Id.Term, StartsUntil, _grants.LeaseEndIn(view.Id), _quorum.RunsWithoutQuorum ? _cluster.Nodes : view.Members));
    }

    /// <summary>The next timer that no packet can extend.</summary>
    private Instant Deadline()
    {
        var next = Instant.Min(_views.NextDeadline, _coordinator.NextDeadline);
        next = Instant.Min(next, Instant.Min(_groups.NextDeadline, _peerRecords.WriteAt));
        next = Instant.Min(next, Instant.Min(_grants.NextExpiry(), ReleaseDeadline));
        next = Instant.Min(next, Instant.Min(_quorum.NextDeadline, _departure.NextDeadline));
        next = Instant.Min(next, Instant.Min(_withdrawal.NextDeadline, _attributes.NextDeadline));
        next = Instant.Min(next, Instant.Min(_latecomers.NextDeadline, _holds.NextDeadline));
        next = Instant.Min(next, _confirmations.NextDeadline);
        if (_connectivity.Agreed != _loggedPartition)
            next = Instant.Min(next, _logPartitionAt);
        return next;
    }
}
