using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.WhatIf;

/// <summary>
/// What a prediction assumes of a node's conditions: they stay as reported, and those that a draft adds or changes have no effect.
/// </summary>
internal static class KnownConditions
{
    public static ConditionsChanged Of(IReadOnlyList<ConditionReport> reported, ClusterTopology before, ClusterTopology after) =>
        new(Eligibility.Of(after, Unchanged(reported, before, after)
            .Select(report => report with { State = ConditionState.Passing }))); // a pending one would hold the prediction up for ever

    public static IEnumerable<ConditionReport> Unchanged(
        IReadOnlyList<ConditionReport> reported, ClusterTopology before, ClusterTopology after) =>
        reported.Where(report => ReferenceEquals(before, after) || Declaration(before, report) == Declaration(after, report));

    private static string? Declaration(ClusterTopology topology, ConditionReport report)
    {
        if (topology.Groups.FirstOrDefault(group => group.Name == report.Group) is not { } group)
            return null;
        if (report.Kind == ConditionReport.ServedKind)
            return group.MoveWhenNotServed == true ? report.Kind : null;
        return report.Kind is ConditionReport.HostKind or ConditionReport.RoutingKind
            ? JsonSerializer.Serialize(group.Resources.FirstOrDefault(r => r.Name == report.Name)!, ContractJson.Default.Resource)
            : JsonSerializer.Serialize(GroupConditions.Of(group).FirstOrDefault(c => c.Name == report.Name)!,
            ContractJson.Default.NodeCondition);
    }
}
