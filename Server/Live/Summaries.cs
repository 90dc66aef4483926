using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live;

/// <summary>The overview's rows.</summary>
public static class Summaries
{
    /// <summary>True when nobody could see a difference but the age of the newest report, by less than a second.</summary>
    public static bool Same(IReadOnlyList<ClusterSummary> a, IReadOnlyList<ClusterSummary> b)
    {
        return a.Count == b.Count && a.Zip(b).All(p => Same(p.First, p.Second));
    }

    private static bool Same(ClusterSummary a, ClusterSummary b) =>
        a.Cluster == b.Cluster
        && a.Verdict.Word == b.Verdict.Word
        && a.Verdict.Data.OrderBy(d => d.Key, StringComparer.Ordinal).SequenceEqual(b.Verdict.Data.OrderBy(d => d.Key, StringComparer.Ordinal))
        && (a.NodesTotal, a.NodesUp, a.AgentsConnected, a.AgentsOnRevision) == (b.NodesTotal, b.NodesUp, b.AgentsConnected, b.AgentsOnRevision)
        && a.Problems.Select(p => (p.Key, p.Severity, p.Message)).SequenceEqual(b.Problems.Select(p => (p.Key, p.Severity, p.Message)))
        && a.Addresses.SequenceEqual(b.Addresses)
        && (a.IdleAddresses ?? []).SequenceEqual(b.IdleAddresses ?? [])
        && a.OpenAlerts.SequenceEqual(b.OpenAlerts)
        && ReferenceEquals(a.Readiness, b.Readiness)
        && ReferenceEquals(a.LastFailover, b.LastFailover)
        && a.NewestReport is null == b.NewestReport is null
        && (a.NewestReport - b.NewestReport ?? TimeSpan.Zero).Duration() < TimeSpan.FromSeconds(1);
}
