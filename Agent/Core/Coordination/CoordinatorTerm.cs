using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// The coordinator's work in one view. Each evaluation surveys the members' reports, plans, gives orders and reports the plan.
/// </summary>
internal sealed class CoordinatorTerm(
    ViewId view, ClusterConfig cluster, MemberReports members, ViewPlanner planner, OrderBook orders, StopProof proof, CopyCheck copies,
    GroupDependencies dependencies, GroupDecisions decisions, RevisionSpread spread, MoveCauses causes, PlanReport report)
{
    private readonly Dictionary<string, GroupHistory> _histories = new(StringComparer.Ordinal);

    public ViewId View { get; } = view;

    public ImmutableArray<Order> Orders => orders.Published;

    /// <summary>Only in an installed view.</summary>
    public void Evaluate()
    {
        members.Invalidate();
        spread.Update();
        if (orders.ApplyRevision())
            report.Invalidate();
        var groups = cluster.Topology.Groups.ToDictionary(group => group.Name, Survey, StringComparer.Ordinal);
        var input = planner.InputFor(groups, copies);
        report.UpdateRisks(proof);
        var plan = planner.Plan(input, groups);
        proof.FenceRivals(groups.Values);
        dependencies.Update(groups);
        foreach (var groupPlan in plan)
        {
            var group = groups[groupPlan.Group.Declared.Name];
            var wait = group.Declared.OnEveryMember ? Wait.None : decisions.Decide(group, dependencies);
            report.Update(input, groupPlan, wait, causes.Current(group, wait), proof);
        }

        report.Publish();
        orders.Publish();
    }

    private GroupInView Survey(Group declared)
    {
        if (!_histories.TryGetValue(declared.Name, out var history))
            _histories.Add(declared.Name, history = new GroupHistory());
        var group = new GroupInView(declared, orders.LastFor(declared.Name), history) { Behind = spread.Behind(declared.Name) };
        foreach (var member in members.All)
        {
            if (members.HasEchoed(member, group.Order.ReportDueAt(member)))
                group.Add(member, members.ReportOf(member, declared.Name));
            else
                group.AddUnreported(member);
        }

        copies.NoteRunning(group);
        group.AwaitsOperator = group.Running.IsEmpty && proof.NeedsOperator(declared);
        return group;
    }
}
