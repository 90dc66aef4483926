using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Plans a move, and the release of the pin that a move leaves.</summary>
internal static class MovePlanner
{
    /// <summary>Why a move cannot succeed. Null also for an exclusion that may be over before the coordinator knows.</summary>
    public static Sentence? Refusal(ClusterView view, GroupView group, string target)
    {
        if (!group.IsWanted)
            return $"{group.Name} cannot move, because it is stopped, unmanaged or empty.";
        var isCertain = ExclusionOf(group, target) is { } excluded && IsConfirmed(excluded, group.Name, view.ReportOf(target));
        return isCertain ? Obstacle(view, group.Name, target) : null;
    }

    /// <summary>The agents know only pins, so a move to the preferred node is a pin and then its release.</summary>
    public static ActionPlan Move(ClusterView view, GroupView group, string target, string coordinator)
    {
        var name = group.Name;
        var relocation = new Relocation(view, [name]) { Destination = (name, target) };
        var grace = new GracePeriod(GracePeriod.ForExclusion);
        var plan = new ActionPlan($"{name} → {target}")
        {
            Nodes = [coordinator],
            Command = new(default, OperationKind.Move, name, target),
            Obstacle = Obstacle(view, name, target),
            Note = IsPreferred(view, group, target)
                ? (Sentence)$"{target} is the preferred node of {name}, so the move leaves no pin."
                : $"The move pins {name} to {target}, so preferences and weights no longer move it. "
                    + $"To end that, release it in the dashboard or run: clusterportal release {name}",
        }.Following(relocation);
        var reversal = Reversal.OfPin(view.Status, name, plan.Subject);
        var withdrawal = Withdrawals.OfPin(view.Status, name, target);
        return plan with
        {
            // A group that has arrived has done what was asked, whatever comes next.
            Withdrawal = now => withdrawal(now) is { } reason && relocation.WaitsFor(now) is not null ? reason : null,
            Failure = now => relocation.Failure(now) ?? relocation.BlockedStop(now)
                ?? grace.Lasting(now, Obstacle(ClusterView.Of(now), name, target)),
            Afterwards = (now, hasFailed) =>
                reversal.HasNewerRival(now) ? null : Unpin(ClusterView.Of(now), name, target, coordinator, hasFailed),
        };
    }

    /// <summary>The group may then fail back, which is waited for like any other move.</summary>
    public static ActionPlan Release(ClusterView view, GroupView group, string coordinator)
    {
        var name = group.Name;
        var relocation = new Relocation(view, group.Owners.Count > 0 && group.PinnedTo is not null ? [name] : []);
        var plan = new ActionPlan(name) { Nodes = [coordinator], Command = new(default, OperationKind.Move, name) }.Following(relocation);
        return plan with
        {
            WaitsFor = now => StillPinned(now, name) ?? relocation.WaitsFor(now),
            Withdrawal = Withdrawals.OfPin(view.Status, name, target: null),
        };
    }

    public static Sentence? StillPinned(ClusterStatus now, string group) =>
        ClusterView.Of(now).Group(group)?.PinnedTo is { } node ? (Sentence)$"{group} is still pinned to {node}" : null;

    private static CandidateReport? ExclusionOf(GroupView group, string target) => group.Owners.Contains(target, StringComparer.Ordinal)
        ? null
        : group.Plan?.Candidates.FirstOrDefault(c => c.Node == target && c.Verdict == "ruled-out");

    private static Sentence? Obstacle(ClusterView view, string name, string target)
    {
        if (view.Group(name) is not { } group || ExclusionOf(group, target) is not { } excluded)
            return null;
        // A copy of a database says itself why it cannot be promoted.
        var isRole = group.Declared.Resources.Any(resource => resource is PrimaryResource && resource.Name == excluded.Condition);
        var own = view.ReportOf(target)?.Conditions.FirstOrDefault(one => isRole && (one.Group, one.Name) == (name, excluded.Condition));
        var reason = own is { Detail.Length: > 0 } ? Sentence.Reported(own.Detail) : Exclusions.Describe(excluded);
        return $"{name} cannot move to {target} now: {reason}.";
    }

    /// <summary>The coordinator hears a heartbeat later than the node itself that its standby has ended, or a condition passes.</summary>
    private static bool IsConfirmed(CandidateReport excluded, string group, NodeReport? own) => excluded.Reason switch
    {
        ExclusionReason.NoRole or ExclusionReason.NotPreferred => true,
        ExclusionReason.Standby => own?.Membership.Standby == true,
        ExclusionReason.Maintenance => own?.Membership.Maintenance == true,
        ExclusionReason.Condition => own?.Conditions.Any(condition =>
            condition is { State: ConditionState.Failing, RulesOut: true }
            && (condition.Group, condition.Name) == (group, excluded.Condition)) == true,
        _ => false,
    };

    /// <summary>After a failure, the pin would send the group to that node as soon as the node is eligible again.</summary>
    /// <param name="taker">The node that has taken the move.</param>
    private static ActionPlan? Unpin(ClusterView view, string name, string target, string taker, bool hasFailed)
    {
        if (view.Group(name) is not { } group)
            return null;
        var coordinator = ActionPlanner.CoordinatorOf(view) ?? taker;
        var isPinnedElsewhere = group.PinnedTo is { } pin && pin != target; // by an agent's own command
        if (isPinnedElsewhere || !(hasFailed || IsPreferred(view, group, target)))
            return null;
        var release = Release(view, group, coordinator);
        return hasFailed ? UntilReleased(release, name) : release;
    }

    /// <summary>A failed move waits only for the end of its pin, because its group may be unable to start anywhere.</summary>
    private static ActionPlan UntilReleased(ActionPlan release, string group) => new(release.Subject)
    {
        Nodes = release.Nodes,
        Command = release.Command,
        WaitsFor = now => StillPinned(now, group),
        ThroughWithin = LostPin.Grace,
    };

    /// <summary>The topology ranks it above all other nodes, available or not, and no weight would move the group away from it.</summary>
    public static bool IsPreferred(ClusterView view, GroupView group, string target)
    {
        var topology = view.Status.Topology;
        var nodes = topology.Nodes.Where(n => Planner.IsCandidate(topology, group.Declared, n.Name)).ToList();
        return nodes.Find(n => n.Name == target) is { } preferred && nodes.TrueForAll(other => other.Name == target
            || (Rank(preferred, 0).CompareTo(Rank(other, 0)) > 0
                && Rank(preferred, WeightOf(preferred), group.Declared.Stickiness).CompareTo(Rank(other, WeightOf(other))) >= 0));

        (long, int) Rank(Node node, long weight, int stickiness = 0) =>
            (group.Declared.ScoreOf(node.Name, weight) + stickiness, node.Priority);

        long WeightOf(Node node) => group.Plan?.Candidates.FirstOrDefault(c => c.Node == node.Name)?.Weight ?? 0;
    }
}
