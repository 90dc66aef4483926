using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model;

/// <summary>A condition as one node reports it.</summary>
public sealed record ConditionRow(string Node, ConditionReport Condition)
{
    public string Grade => Condition switch
    {
        { RulesOut: true } => "bad",
        { State: ConditionState.Failing } => "warn",
        { State: ConditionState.Passing } => "good",
        _ => "plain",
    };

    public string Word => Condition.State.ToString().ToLowerInvariant();
}

public static class ConditionRows
{
    /// <summary>By group, from the nodes whose reports are current.</summary>
    public static ILookup<string, ConditionRow> Of(ClusterStatus status, DateTimeOffset now) => ClusterView.Of(status, now).Reports
        .SelectMany(report => report.Conditions.Select(condition => new ConditionRow(report.Node, condition)))
        .OrderBy(row => row.Condition.Name, StringComparer.Ordinal)
        .ToLookup(row => row.Condition.Group, StringComparer.Ordinal);
}
