using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>Partitions and owners as nodes' own reports have them: the same reading for what is predicted and for what happened.</summary>
public static class Outcomes
{
    public static DrillOutcome Of(IReadOnlyList<NodeReport> reports, IEnumerable<string> groups)
    {
        return new(
            Partitions(reports),
            [.. groups.Select(group => new GroupOwner(group, reports.FirstOrDefault(r => r.Membership.MayRun && r.Runs(group))?.Node))]);
    }

    /// <summary>Each set of nodes that take each other for a partition, the one with quorum first.</summary>
    public static IReadOnlyList<PredictedPartition> Partitions(IReadOnlyList<NodeReport> reports) =>
        [.. reports.Select(r => r.Membership)
            .DistinctBy(m => string.Join(' ', m.Partition), StringComparer.Ordinal)
            .Select(m => new PredictedPartition(m.Partition, m.Votes, m.VotesNeeded, m.Quorate, m.Quorate ? m.Coordinator : null))
            .OrderByDescending(p => p.Quorate).ThenByDescending(p => p.Votes).ThenBy(p => string.Join(' ', p.Members), StringComparer.Ordinal)];

    /// <summary>True when partitions, quorum, coordinators and owners are the same.</summary>
    public static bool Same(DrillOutcome a, DrillOutcome b)
    {
        return a.Owners.SequenceEqual(b.Owners)
            && a.Partitions.Select(Key).Order(StringComparer.Ordinal).SequenceEqual(b.Partitions.Select(Key).Order(StringComparer.Ordinal), StringComparer.Ordinal);
    }

    private static string Key(PredictedPartition partition) => $"{string.Join(' ', partition.Members)} {partition.Quorate} {partition.Coordinator}";
}
