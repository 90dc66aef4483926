using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Diagnosis;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Readiness;

/// <summary>Simulates the loss of each node and each heartbeat path, one at a time, from how the cluster stands.</summary>
public sealed class ReadinessCheck
{
    /// <summary>For all failures of a cluster together: about ten seconds of one CPU.</summary>
    public const long MostSteps = 1_500_000;

    private readonly ClusterStatus _status;
    private readonly ClusterTopology _topology;
    private readonly List<Group> _groups;
    private readonly List<ReadinessRisk> _risks = [];
    private ILookup<string, string>? _runners;
    private long _stepsLeft;

    private ReadinessCheck(ClusterStatus status, ClusterTopology topology, long mostSteps)
    {
        // No heartbeat is lost by chance in the simulation, so more than four in a deadtime would only cost time.
        var keepalive = Math.Max(topology.Timing.KeepaliveMs, topology.Timing.DeadtimeMs / 4);
        var timing = topology.Timing with { KeepaliveMs = keepalive, WarntimeMs = topology.Timing.DeadtimeMs };
        (_status, _topology, _stepsLeft) = (status, topology with { Timing = timing }, mostSteps);
        _groups = [.. EnabledResources.Of(topology).Groups.Where(g => !g.Disabled && g.Resources.Count > 0)];
    }

    /// <value>By the kind of a failure and the name of its node or path: whether to simulate it.</value>
    private Func<string, string, bool> IsWanted { get; init; } = (_, _) => true;

    /// <value>The draft adds, removes or edits a heartbeat path.</value>
    private bool ChangesPaths { get; init; }

    public static FailoverReadiness Of(
        ClusterStatus status, ClusterTopology topology, long mostSteps = MostSteps, CancellationToken cancellationToken = default)
    {
        // The simulation starts whatever may start, but a group that every node reports as stopped is not protected by that.
        var view = ClusterView.Of(status);
        var allReport = view.Reports.Count == status.Nodes.Count;
        return new ReadinessCheck(status.WithoutWatch(), topology, mostSteps).Run(IsStopped, cancellationToken);

        bool IsStopped(Group group) => allReport && view.OwnerOf(group.Name) is null
            && (!view.IsObserved || (view.Group(group.Name) is { } watched && Watching.SeesAll(view, watched)));
    }

    /// <summary>For the cluster as it would be after a change.</summary>
    /// <param name="groups">Where the groups would run then.</param>
    public static FailoverReadiness After(ClusterStatus status, ClusterTopology before, ClusterTopology draft,
        IReadOnlyList<PredictedGroup> groups, CancellationToken cancellationToken = default)
    {
        var check = new ReadinessCheck(DraftStatus.Of(status, before, draft, groups), draft, StepsInPlan(draft))
        {
            ChangesPaths = !before.Paths.SequenceEqual(draft.Paths),
        };
        return check.Run(_ => false, cancellationToken);
    }

    /// <summary>The present risks, as far as a plan needs them to tell which of its own are new.</summary>
    internal static IReadOnlyList<ReadinessRisk> RisksNow(
        ClusterStatus status, IReadOnlyList<ReadinessRisk> ofPlan, CancellationToken cancellationToken)
    {
        var check = new ReadinessCheck(status, status.Topology, StepsInPlan(status.Topology))
        {
            IsWanted = (failure, name) => ofPlan.Any(risk => risk.Failure == failure && risk.Name == name),
        };
        return check.Run(_ => false, cancellationToken).Risks;
    }

    /// <summary>An operator waits for a plan, so it gets about two seconds. The cost of a step grows with the groups.</summary>
    private static long StepsInPlan(ClusterTopology topology) => MostSteps / 3 / (1 + (topology.Groups.Count / 32));

    private FailoverReadiness Run(Func<Group, bool> isStopped, CancellationToken cancellationToken)
    {
        var failures = _topology.Nodes.Count + (_topology.Nodes.Count > 1 ? _topology.Paths.Count : 0);
        var view = ClusterView.Of(_status);
        var blind = view.Reports.Count == 0;
        if (_groups.Count == 0)
            return new(FailoverReadiness.NoGroups, failures, 0, []) { FromTopologyOnly = blind };
        var done = LoseEach(view, cancellationToken);
        foreach (var host in LastServers.Of(_status, _topology).GroupBy(s => s.Node, s => s.Service, StringComparer.Ordinal))
            _risks.Add(ReadinessRisks.OfLastServer(host.Key, [.. host]));
        foreach (var router in SingleRouters.Of(_status, _topology).GroupBy(s => s.Router, s => s.Group, StringComparer.Ordinal))
            _risks.Add(ReadinessRisks.OfRouter(router.Key, [.. router]));
        _risks.AddRange(from declared in _groups
                        let node = view.Group(declared.Name)?.PinnedTo
                        where node is not null && node == view.OwnerOf(declared.Name)
                        from condition in (declared.Conditions ?? []).Where(c => c.Weight != 0).Take(1)
                        select ReadinessRisks.OfPin(declared.Name, node, condition.Name));
        List<string> stopped =
            [.. _groups.Where(g => g.Unmanaged != true && (isStopped(g) || _runners?.Contains(g.Name) == false)).Select(g => g.Name)];
        var word = _risks.Count > 0 ? FailoverReadiness.AtRisk
            : stopped.Count > 0 ? FailoverReadiness.NotRunning
            : done < failures ? FailoverReadiness.Incomplete
            : FailoverReadiness.Survives;
        return new(word, failures, done, _risks) { Stopped = stopped, FromTopologyOnly = blind };
    }

    /// <summary>The likeliest risks come first, in case the steps run out.</summary>
    /// <returns>The number of failures that were simulated.</returns>
    private int LoseEach(ClusterView view, CancellationToken cancellationToken)
    {
        var done = 0;
        if (ChangesPaths)
            done += LosePaths(cancellationToken);
        var ofPaths = _risks.ToList();
        _risks.Clear();

        var busiestFirst = _status.Nodes.OrderByDescending(n => _groups.Count(g => view.ReportOf(n.Name)?.Runs(g.Name) == true));
        done += busiestFirst.Count(node => LoseNode(node.Name, cancellationToken));

        _risks.AddRange(ofPaths); // The list always begins with the risks of nodes.
        if (!ChangesPaths)
            done += LosePaths(cancellationToken);
        return done;
    }

    private int LosePaths(CancellationToken cancellationToken) =>
        _topology.Nodes.Count > 1 ? _topology.Paths.Count(path => LosePath(path, cancellationToken)) : 0;

    private bool LoseNode(string node, CancellationToken cancellationToken)
    {
        if (!IsWanted(ReadinessRisk.Node, node))
            return false;
        if (Simulate(node, [], cancellationToken) is not { } outcome)
            return false;
        Judge(outcome, ReadinessRisk.Node, node, group => ReadinessReasons.ForNode(_status, _topology, outcome, node, group));
        List<string> moved = [.. _groups.Where(g => !g.OnEveryMember && outcome.After.Contains(g.Name)
            && outcome.Before[g.Name].Contains(node, StringComparer.Ordinal)).Select(g => g.Name)];
        if (moved.Count > 0 && KnownLeases.SecondsLeft(_status) is not null)
            _risks.Add(ReadinessRisks.OfLongLease(node, moved));
        var view = ClusterView.Of(_status);
        _risks.AddRange(moved.SelectMany(name => outcome.After[name], (name, successor) => (Group: name, Successor: successor))
            .Where(one => view.ReportOf(one.Successor)?.DeliveryFault(one.Group) is not null)
            .GroupBy(one => one.Successor, one => one.Group, StringComparer.Ordinal)
            .Select(alike => ReadinessRisks.OfDelivery(node, [.. alike], alike.Key)));
        _risks.AddRange(StandbyRules.FailedTests(view)
            .Where(failed => failed.Owner == node && outcome.After[failed.Test.Group].Contains(failed.Test.Node, StringComparer.Ordinal))
            .Select(failed => ReadinessRisks.OfStandbyPort(node, failed.Test)));
        List<string> stalled = [.. _groups.Where(g => outcome.After.Contains(g.Name) && g.Resources.OfType<PrimaryResource>()
            .Any(role => Commits.WouldStop(view, role.Of, other => other != node) is not null)).Select(g => g.Name)];
        if (stalled.Count > 0)
            _risks.Add(ReadinessRisks.OfLastStandby(node, stalled));
        return true;
    }

    private bool LosePath(HeartbeatPath path, CancellationToken cancellationToken)
    {
        if (!IsWanted(ReadinessRisk.Path, path.Name))
            return false;
        var cuts = PathLoss.Cuts(_status, _topology, path);
        if (cuts.Count == 0)
            return true;
        if (Simulate(node: null, cuts, cancellationToken) is not { } outcome)
            return false;
        Judge(outcome, ReadinessRisk.Path, path.Name, _ => QuorumChange.Pending(_status, _topology) is { RisksSplitBrain: true } change
            ? ReadinessReasons.ForPreviousRule(change)
            : ReadinessReasons.ForPath(_status, _topology, path));
        return true;
    }

    private FailureOutcome? Simulate(string? node, List<LinkCut> cuts, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (_stepsLeft <= 0)
            return null;
        var outcome = new Prediction(_status, _topology, cancellationToken).Lose(node, cuts);
        _stepsLeft -= outcome.Steps;
        if (!outcome.IsWhole)
            return null;
        _runners = outcome.Before;
        return outcome;
    }

    private void Judge(FailureOutcome outcome, string failure, string name, Func<string, (string Reason, Sentence Remedy)> explain)
    {
        var harmed = _groups.Select(g => (Group: g.Name, Effect: Effect(outcome, g))).Where(h => h.Effect is not null);
        foreach (var alike in harmed.GroupBy(h => (Effect: h.Effect!, Why: explain(h.Group)), h => h.Group))
            _risks.Add(ReadinessRisks.Of(failure, name, alike.Key.Effect, [.. alike], alike.Key.Why));
    }

    private static string? Effect(FailureOutcome outcome, Group group) =>
        (Before: outcome.Before[group.Name].Count(), After: outcome.After[group.Name].Count()) switch
        {
            ( > 0, 0) => ReadinessRisk.Outage,
            (_, > 1) when !group.OnEveryMember && group.Resources.Any(r => r.Exclusive) => ReadinessRisk.SplitBrain,
            _ => null,
        };
}
