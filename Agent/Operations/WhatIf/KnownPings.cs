using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>What a prediction assumes of a node's ping groups: they stay as reported, and one with new addresses answers.</summary>
internal static class KnownPings
{
    public static bool IsUnchanged(PingGroup group, ClusterTopology before) => Same(group, before).Any();

    /// <param name="before">The topology that the reports are about.</param>
    public static PingScoreChanged Of(
        IReadOnlyList<PingReport> reported, ClusterTopology before, ClusterTopology topology, IEnumerable<string> lost)
    {
        var silent = topology.PingGroups
            .Where(group => Same(group, before).OrderBy(old => old.Name != group.Name).Take(1)
                .Any(old => reported.Any(p => p.Group == old.Name && !p.Reachable)))
            .Select(group => group.Name).Concat(lost).ToHashSet(StringComparer.Ordinal);
        return PingScoreChanged.Of(
            [.. topology.PingGroups.Select(group => new PingReport(group.Name, !silent.Contains(group.Name), null))],
            topology.Quorum.PingGroup);
    }

    private static IEnumerable<PingGroup> Same(PingGroup group, ClusterTopology before) =>
        before.PingGroups.Where(old => old.Addresses.SequenceEqual(group.Addresses, StringComparer.Ordinal));
}
