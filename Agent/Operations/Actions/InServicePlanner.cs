using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Status.Diagnosis;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Plans in-service. It ends when the node does its work again, so that the next one can be taken out at once.</summary>
internal sealed class InServicePlanner(ClusterView before, string node)
{
    /// <summary>
    /// The node's real servers stay drained until each has a new check result, because the last may date from before a restart. That
    /// result need not be a pass: the cluster starts a server that it runs itself only after the standby has ended.
    /// </summary>
    public ActionPlan Plan()
    {
        var back = Return();
        var checks = new NewChecks(before);
        if (WaitsForChecks(checks, before) is null)
            return back;

        var reversal = Reversal.OfReturn(before.Status, node);
        return new(node)
        {
            WholeChange = back.Change,
            Withdrawal = now => reversal.HasNewerRival(now) ? TakenOutAgain() : null,
            WaitsFor = now => WaitsForChecks(checks, ClusterView.Of(now)),
            Afterwards = (_, hasFailed) => hasFailed ? null : back,
        };
    }

    private ActionPlan Return()
    {
        var relocation = new Relocation(before, GroupsThatMayReturn());
        var grace = new GracePeriod(GracePeriod.ForExclusion);
        return new(node)
        {
            Why = $"{node} is back in service",
            Change = topology => ServiceEdits.Return(topology, node),
            Withdrawal = Withdrawal,
            WaitsFor = now => WaitsForReturn(now) ?? Unfit(ClusterView.Of(now)),
            Failure = now => relocation.Failure(now) ?? HeldCopy(ClusterView.Of(now))
                ?? grace.Lasting(now, WaitsForReturn(now) is null ? Unfit(ClusterView.Of(now)) : null),
            Findings = now => relocation.Findings(now).Concat(LeftAsItWas(ClusterView.Of(now))),
            Unmet = now => KeptStandby(ClusterView.Of(now)),
            ThroughWithin = relocation.Within,
            IsUnderWay = relocation.IsUnderWay,
        };

        Sentence? WaitsForReturn(ClusterStatus now) => WaitsForNode(ClusterView.Of(now)) ?? relocation.WaitsFor(now)
            ?? WaitsForCopies(ClusterView.Of(now)) ?? WaitsForConditions(ClusterView.Of(now));
    }

    private IEnumerable<string> GroupsThatMayReturn() => before.Groups
        .Where(group => group.Plan?.Candidates.Any(one => one.Node == node && one.Reason == ExclusionReason.Standby) == true)
        .Select(group => group.Name);

    private Sentence? Withdrawal(ClusterStatus now) => ServiceEdits.RecordOf(now.Topology, node) is null ? null : TakenOutAgain();

    private Sentence TakenOutAgain() => $"{node} was taken out of service again.";

    private Sentence? WaitsForChecks(NewChecks checks, ClusterView view)
    {
        var drained = ServiceEdits.RecordOf(view.Status.Topology, node)?.Drained ?? [];
        return ServiceServer.On(view.Status.Topology, node).Where(one => drained.Contains(one.Name, StringComparer.Ordinal))
            .Select(one => checks.UntilDecided(view, one)).FirstOrDefault(wait => wait is not null);
    }

    private Sentence? WaitsForNode(ClusterView view)
    {
        if (!view.IsReporting(node))
            return $"{node} is not reporting";
        return ActionPlanner.Unapplied(view.Status) ?? ServiceServer.On(view.Status.Topology, node)
            .Select(one => DrainProgress.UntilUsed(view, one)).FirstOrDefault(wait => wait is not null);
    }

    /// <summary>A patch may have stopped a service that only a condition checks. A leader's condition passes on one node only.</summary>
    private Sentence? WaitsForConditions(ClusterView view)
    {
        if (IsInStandby(view) || view.ReportOf(node) is not { Membership.Maintenance: false } report)
            return null;
        if (view.Groups.Any(group => group.Unfit.Any(one => one.Node == node && IsOutdated(one, group, report))))
            return $"{node} has not confirmed it yet";
        var failing = report.Conditions.FirstOrDefault(condition => condition.RulesOut && IsDeclared(view, condition));
        return failing is null ? null : (Sentence)$"the condition {failing.Name} fails on {node}: {Sentence.Reported(failing.Detail)}";
    }

    /// <summary>The coordinator hears a heartbeat later than the node itself that its standby has ended, or a condition passes.</summary>
    private static bool IsOutdated(CandidateReport exclusion, GroupView group, NodeReport own) => exclusion.Reason switch
    {
        ExclusionReason.Standby => true,
        ExclusionReason.Condition => own.Conditions.Any(condition =>
            condition is { State: ConditionState.Passing, RulesOut: false }
            && (condition.Group, condition.Name) == (group.Name, exclusion.Condition)),
        _ => false,
    };

    private static bool IsDeclared(ClusterView view, ConditionReport reported) => view.Group(reported.Group) is { IsWanted: true } group
        && GroupConditions.Of(group.Declared).Any(condition => condition.Name == reported.Name && condition.Leader != true);

    private Sentence? KeptStandby(ClusterView view) =>
        IsInStandby(view) ? (Sentence)$"{node} stays in standby, because out-of-service did not set that." : null;

    private Sentence? Unfit(ClusterView view)
    {
        if (IsInStandby(view))
            return null;
        return (from one in view.Groups
                from unfit in one.Unfit
                where one.IsWanted && unfit.Node == node
                select (Sentence)$"{node} is back, but cannot take over {one.Name}: {Exclusions.Describe(unfit)}.").FirstOrDefault();
    }

    /// <summary>Without this standby, taking the next node out could stop all commits.</summary>
    private Sentence? WaitsForCopies(ClusterView view) => ReturningCopies(view)
        .Where(copy => copy.State is "stopped" or "starting" or "behind" || IsStillStarting(view, copy) || IsRejoining(view, copy))
        .Select(copy => (Sentence)$"{copy.Resource} on {node} is not replicating yet").FirstOrDefault();

    /// <summary>A copy already replicates during its first monitor, which can still fail its start.</summary>
    private bool IsStillStarting(ClusterView view, CopyView copy) => view.Groups
        .Where(group => group.Declared.Resources.Any(resource => resource.Name == copy.Resource))
        .SelectMany(group => group.Reports).Any(on => on.Node == node && on.Report.State == GroupState.Starting);

    private bool IsRejoining(ClusterView view, CopyView copy) =>
        copy.State == "needs-rebuild" && view.ReportOf(node)!.Warnings.Any(CopyRules.IsBeingRebuilt);

    private Sentence? HeldCopy(ClusterView view) => ReturningCopies(view)
        .Where(copy => copy.State == "needs-rebuild" && !IsRejoining(view, copy))
        .Select(copy => (Sentence)$"{node} is back, but its copy of {copy.Resource} needs a rebuild. See status.").FirstOrDefault();

    /// <summary>The node's database copies that have a primary to follow.</summary>
    private IEnumerable<CopyView> ReturningCopies(ClusterView view)
    {
        if (view.ReportOf(node) is not { Membership.Maintenance: false } report || IsInStandby(view))
            return [];
        var primaries = view.Reports.SelectMany(other => other.Copies ?? []).Where(copy => copy.Primary).ToList();
        return CopyView.On(view, report).Where(copy => primaries.Exists(primary => primary.Resource == copy.Resource));
    }

    private bool IsInStandby(ClusterView view) =>
        view.ReportOf(node)?.Membership.Standby == true || view.Status.Topology.Nodes.Any(one => one.Name == node && one.Standby);

    private IEnumerable<Sentence> LeftAsItWas(ClusterView view)
    {
        foreach (var drained in ServiceServer.On(view.Status.Topology, node).Where(one => one.Server.Drain))
            yield return $"{drained.Name} stays drained, because out-of-service did not drain it.";
    }
}
