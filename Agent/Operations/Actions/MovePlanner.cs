using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Plans a move, and the release of the pin that a move leaves.</summary>
internal static class MovePlanner
{
    /// <summary>The agents know only pins, so a move to the preferred node is a pin and then its release.</summary>
    public static ActionPlan Move(ClusterView view, GroupView group, string target, string coordinator)
    {
        var name = group.Name;
        var relocation = new Relocation(view, [name]) { Destination = (name, target) };
        var excluded = group.Plan?.Candidates.FirstOrDefault(c => c.Node == target && c.Verdict == "ruled-out");
        var plan = new ActionPlan($"{name} → {target}")
        {
            Nodes = [coordinator],
            Command = new(default, OperationKind.Move, name, target),
            Obstacle = excluded is null ? null : (Sentence)$"{name} cannot move to {target} now: {Exclusions.Describe(excluded)}.",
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
            Afterwards = (now, hasFailed) => reversal.HasNewerRival(now) ? null : Unpin(ClusterView.Of(now), name, target, hasFailed),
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

    /// <summary>After a failed start, the pin would send the group to that node again as soon as the failure is cleared.</summary>
    private static ActionPlan? Unpin(ClusterView view, string name, string target, bool hasFailed)
    {
        if (view.Group(name) is not { } group || ActionPlanner.CoordinatorOf(view) is not { } coordinator)
            return null;
        var isPinnedElsewhere = group.PinnedTo is { } pin && pin != target; // by an agent's own command
        return isPinnedElsewhere || !(hasFailed || IsPreferred(view, group, target)) ? null : Release(view, group, coordinator);
    }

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
