using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Plans in-service. It ends when the node does its work again, so that the next one can be taken out at once.</summary>
internal sealed class InServicePlanner(ClusterView before, string node)
{
    public ActionPlan Plan()
    {
        var relocation = new Relocation(before, GroupsThatMayReturn());
        return new(node)
        {
            Why = $"{node} is back in service",
            Change = topology => ServiceEdits.Return(topology, node),
            Withdrawal = Withdrawal,
            WaitsFor = now => WaitsForNode(ClusterView.Of(now)) ?? relocation.WaitsFor(now),
            Failure = relocation.Failure,
            Findings = now => relocation.Findings(now).Concat(LeftAsItWas(ClusterView.Of(now))),
            ThroughWithin = relocation.Within,
        };
    }

    private IEnumerable<string> GroupsThatMayReturn() => before.Groups
        .Where(group => group.Plan?.Candidates.Any(one => one.Node == node && one.Reason == ExclusionReason.Standby) == true)
        .Select(group => group.Name);

    private Sentence? Withdrawal(ClusterStatus now) =>
        ServiceEdits.RecordOf(now.Topology, node) is null ? null : (Sentence)$"{node} was taken out of service again.";

    private Sentence? WaitsForNode(ClusterView view)
    {
        if (!view.IsReporting(node))
            return $"{node} is not reporting";
        return ActionPlanner.Unapplied(view.Status) ?? ServiceServer.On(view.Status.Topology, node)
            .Select(one => DrainProgress.UntilUsed(view, one)).FirstOrDefault(wait => wait is not null);
    }

    private IEnumerable<Sentence> LeftAsItWas(ClusterView view)
    {
        var topology = view.Status.Topology;
        if (view.ReportOf(node)?.Membership.Standby == true || topology.Nodes.Any(one => one.Name == node && one.Standby))
            yield return $"{node} stays in standby, because out-of-service did not set that.";
        foreach (var drained in ServiceServer.On(topology, node).Where(one => one.Server.Drain))
            yield return $"{drained.Name} stays drained, because out-of-service did not drain it.";
    }
}
