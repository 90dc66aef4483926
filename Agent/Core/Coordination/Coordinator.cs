using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Fencing;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// The coordinator's role. A node takes it up when it has accepted its own proposal as the view, and resigns when it accepts another's.
/// All orders belong to one <see cref="CoordinatorTerm"/>, and end with it.
/// </summary>
internal sealed class Coordinator
{
    private readonly ViewAgreement _views;
    private readonly Fencer _fencer;
    private readonly WakeUp _wakeUp = new();
    private readonly MoveCauses _causes;
    private readonly FormerOwners _formerOwners;
    private readonly PauseLog _pauses;
    private readonly PlanReport _report;
    private readonly Func<CoordinatorTerm> _newTerm;

    /// <summary>Null while this node does not coordinate.</summary>
    private CoordinatorTerm? _term;

    public Coordinator(
        StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, Electorate quorum, ViewAgreement views,
        LeaseGrants grants, NodeGroups groups, Fencer fencer, Confirmations confirmations, RemovedNodes removed, WatchdogRecords watchdogs,
        Listening listening, Latecomers latecomers, Func<ImmutableArray<ReplicaEntry>> replicas, Func<AttributeTable> attributes)
    {
        (_views, _fencer) = (views, fencer);
        var members = new MemberReports(cluster, self, peers, views, groups.Table);
        Moves = new Moves(step, cluster, peers);
        Stall = new RevisionStall(step, cluster, peers, views, members, groups.Table);
        _causes = new MoveCauses(step, cluster, peers, views, members);
        _report = new PlanReport(step, cluster, self, quorum, _wakeUp);
        Forecasts = new CloneForecasts(cluster, members, _report);
        _formerOwners = new FormerOwners(step, cluster, peers, quorum, members, latecomers);
        _pauses = new PauseLog(step, cluster, peers, quorum, views, members, latecomers, _formerOwners);
        var recovery = new PauseRecovery(step, cluster, members, latecomers, _formerOwners, _wakeUp);
        var planner = new ViewPlanner(step, cluster, self, peers, members, Moves, latecomers, _formerOwners, _wakeUp);
        var currentCopies = new CurrentCopies(cluster, peers, views, replicas, attributes);
        _newTerm = () =>
        {
            var proof = new StopProof(
                step, cluster, self, peers, quorum, views, grants, fencer, confirmations, removed, watchdogs, listening, latecomers,
                _wakeUp);
            var copies = new CopyCheck(step, cluster, members, groups.Table, groups.Probes, _wakeUp);
            var orders = new OrderBook(step, cluster, peers, quorum, views, copies, _causes);
            var spread = new RevisionSpread(step, cluster, members, _wakeUp);
            var decisions = new GroupDecisions(cluster, members, orders, proof, copies,
                new MigrationOrders(cluster, members, orders), new AppendOrders(cluster, members, orders, proof, copies),
                currentCopies, spread, recovery);
            var dependencies = new GroupDependencies(step, cluster, members, _report, _wakeUp, attributes);
            return new CoordinatorTerm(
                views.Accepted.Id, cluster, members, planner, orders, proof, copies, dependencies, decisions, spread, _causes, _report);
        };
    }

    /// <summary>For heartbeats; empty unless this node coordinates.</summary>
    public ImmutableArray<Order> Orders => _term?.Orders ?? [];

    public Instant NextDeadline => _wakeUp.Time;

    /// <summary>True while a group waits, possibly for a member's report, so that every packet triggers an evaluation.</summary>
    public bool Waits => _report.AnyWaits;

    /// <summary>A group has a target on which it does not run yet.</summary>
    public bool HasPendingStarts => _views.Coordinates && _views.Installed && _report.AnyStartPending;

    public Moves Moves { get; }

    public RevisionStall Stall { get; }

    public CloneForecasts Forecasts { get; }

    public IReadOnlyList<PlacementReport> Report(NodeSet partition, Instant now) => _report.For(partition, now);

    public void ApplyRevision()
    {
        Moves.DropUndeclared();
        _causes.DropUndeclared();
        _formerOwners.Clear();
    }

    /// <summary>On every node: members also repeat operators' moves, fence stuck nodes and follow the orders.</summary>
    public void Advance()
    {
        _wakeUp.Reset();
        Moves.Merge();
        _pauses.Update();
        _formerOwners.Update();
        _fencer.Advance(_views.Installed ? _views.Accepted : View.None);
        if (_term is not null && !(_views.Coordinates && _term.View == _views.Accepted.Id))
            EndTerm();
        if (_term is null && _views.Coordinates)
            BeginTerm();
        if (_term is null)
            _causes.FollowOrders();
        else if (_views.Installed)
            _term.Evaluate();
        Stall.Update();
        _wakeUp.By(Instant.Min(_fencer.NextDeadline, Stall.ProposeAt));
    }

    private void BeginTerm()
    {
        if (_term is not null || !_views.Coordinates)
            throw new InvalidOperationException("A term begins only in this node's own view, after the previous term has ended.");
        _term = _newTerm();
        _report.Invalidate();
    }

    /// <summary>A node that also coordinates the next view keeps showing its last plan until that view is installed.</summary>
    private void EndTerm()
    {
        if (_term is null)
            throw new InvalidOperationException("This node has no term to end.");
        _term = null;
        if (!_views.Coordinates)
            _report.Resign();
    }
}
