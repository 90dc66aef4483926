using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.WhatIf;

/// <summary>What a prediction assumes of a node's ping groups: they stay as reported, and one that was never reported answers.</summary>
internal static class KnownPings
{
    public static PingScoreChanged Of(IReadOnlyList<PingReport> reported, ClusterTopology topology, IEnumerable<string> lost)
    {
        var silent = reported.Where(ping => !ping.Reachable).Select(ping => ping.Group).Concat(lost).ToHashSet(StringComparer.Ordinal);
        return PingScoreChanged.Of(
            [.. topology.PingGroups.Select(group => new PingReport(group.Name, !silent.Contains(group.Name), null))],
            topology.Quorum.PingGroup);
    }
}
