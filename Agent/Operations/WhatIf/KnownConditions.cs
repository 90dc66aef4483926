using System.Text.Json;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>
/// What a prediction assumes of a node's conditions: they stay as reported, or as tried for a draft. The others pass.
/// </summary>
internal static class KnownConditions
{
    /// <param name="played">What the prediction itself causes, and ends again.</param>
    public static ConditionsChanged Of(
        ClusterView view, string node, IReadOnlyList<ConditionReport> reported, ClusterTopology before, ClusterTopology after,
        IEnumerable<ConditionReport>? tried = null, IEnumerable<ConditionReport>? played = null)
    {
        var known = Unchanged([.. reported.Select(one => OnceStarted(view, view.ReportOf(node)!, one))], before, after).ToList();
        known.AddRange([.. (tried ?? []).ExceptBy(known.Select(one => (one.Group, one.Name)), one => (one.Group, one.Name))]);
        var untried = from declared in after.Groups
                      from condition in GroupConditions.Of(declared)
                      where condition is not FileCondition
                          && (condition.Nodes.Count == 0 || condition.Nodes.Contains(node, StringComparer.Ordinal))
                          && !known.Exists(one => one.Group == declared.Name && one.Name == condition.Name)
                      let weight = Math.Max(0, condition.Reverse ? -condition.Weight : condition.Weight)
                      select new ConditionReport
                      { Group = declared.Name, Name = condition.Name, Kind = "", State = default, Weight = weight };
        return new(Eligibility.Of(after, known.Concat(untried)
            .Select(one => one with { State = ConditionState.Passing }) // a pending one would hold the prediction up for ever
            .Concat(played ?? [])));
    }

    /// <summary>A result holds for each group that has the same declaration afterwards, such as a renamed one.</summary>
    public static IEnumerable<ConditionReport> Unchanged(
        IReadOnlyList<ConditionReport> reported, ClusterTopology before, ClusterTopology after) =>
        ReferenceEquals(before, after) ? reported : (
            from report in reported
            from old in before.Groups.Where(g => g.Name == report.Group)
            let declaration = Declaration(old, report)
            from next in after.Groups.Where(g => (declaration is not null || g.Name == old.Name) && Declaration(g, report) == declaration)
            orderby next.Name != old.Name, report.RulesOut descending
            select report with { Group = next.Name }).DistinctBy(report => (report.Group, report.Name, report.Kind));

    /// <summary>A copy has no promotion score while standby or maintenance keeps it stopped. Then it catches up with the best.</summary>
    private static ConditionReport OnceStarted(ClusterView view, NodeReport node, ConditionReport condition) =>
        condition.Kind == ConditionReport.HostKind
        && view.Group(condition.Group)?.Declared.Resources.FirstOrDefault(r => r.Name == condition.Name) is PrimaryResource primary
        && (view.Group(condition.Group)!.AwaitsElection(node.Node, condition.Name)
            || node.Membership.Standby || view.Status.Topology.Nodes.Any(declared => declared.Name == node.Node && (declared.Standby
            || (declared.Maintenance && !view.Groups.Any(g => node.Runs(g.Name) && g.Declared.Resources.Any(r => r.Name == primary.Of))))))
            ? view.Reports.SelectMany(r => r.Conditions).Where(c => (c.Group, c.Name) == (condition.Group, condition.Name))
                .MaxBy(c => c.Weight)!
            : condition;

    /// <summary>Null: the group declares nothing of that name.</summary>
    private static string? Declaration(Group group, ConditionReport report)
    {
        if (report.Kind == ConditionReport.ServedKind)
            return group.MoveWhenNotServed == true ? group.Name : null;
        if (report is { Kind: ConditionReport.DeliveryKind, Name: ConditionReport.Announcement })
            return group.Name;
        if (report.Kind == ConditionReport.DeliveryKind)
            return DeliveryYield.SettingsOf(group);
        if (report.Kind is not (ConditionReport.HostKind or ConditionReport.RoutingKind))
        {
            return GroupConditions.Of(group).FirstOrDefault(c => c.Name == report.Name) is { } condition
                ? JsonSerializer.Serialize(condition, ContractJson.Default.NodeCondition) : null;
        }

        return group.Resources.FirstOrDefault(r => r.Name == report.Name) switch
        {
            null => null,
            PrimaryResource primary => primary.Identity,
            var resource => JsonSerializer.Serialize(resource, ContractJson.Default.Resource),
        };
    }
}
