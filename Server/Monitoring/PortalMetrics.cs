using System.Reflection;
using System.Runtime.CompilerServices;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Monitoring;
using Npgsql;

namespace ClusterPortal.Server.Monitoring;

/// <summary>Collects the portal's own series and those of its clusters and nodes when it is scraped.</summary>
public sealed class PortalMetrics(LiveClusters live, Database database, NpgsqlDataSource source, SignInGuard signIns, TimeProvider time)
{
    /// <summary>Well below Prometheus's default timeout of 10 s: a database that hangs must not fail the scrape.</summary>
    private static readonly TimeSpan LongestQuery = TimeSpan.FromSeconds(2);

    private static readonly string Version =
        typeof(PortalMetrics).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "0";

    private readonly ConditionalWeakTable<LiveCluster, FailoverTally> _failovers = [];

    public static IReadOnlyList<Metric<ScrapedPortal>> Own { get; } =
    [
        new("clusterportal_build_info", "1, with the portal's version", _ => [new(1, ("version", Version))]),
        new("clusterportal_database_up", "1 when the portal reaches its database", p => [Sample.Of(p.DatabaseUp)]),
        new("clusterportal_sign_in_failures_total", "Failed sign-ins at this portal; add the portals up", p => [new(p.SignInFailures)]),
    ];

    /// <param name="nodes">Include the series of each node's report.</param>
    public async Task<IEnumerable<string>> LinesAsync(bool nodes)
    {
        var undelivered = await ReadUndeliveredAsync();
        var now = time.GetUtcNow();
        var clusters = live.All.Select(cluster =>
        {
            var status = cluster.Snapshots.Now;
            return new ScrapedCluster(status, now, _failovers.GetOrCreateValue(cluster).Count(status),
                undelivered?.GetValueOrDefault(status.Cluster.Id, UndeliveredAlerts.None));
        }).DistinctBy(c => c.Status.Cluster.Name, StringComparer.Ordinal).ToList();
        var text = new MetricText();
        return text.Lines(Own, [new(!database.Away, signIns.Failures)], _ => [])
            .Concat(text.Lines(nodes ? ClusterMetrics.All.Append(ClusterMetrics.Lateness) : ClusterMetrics.All, clusters,
                c => [("cluster", c.Status.Cluster.Name)]))
            .Concat(text.Lines(NodeMetrics.All, nodes ? [.. clusters.SelectMany(c => c.Reporting)] : [], n => n.Identify()))
            .Concat(text.End());
    }

    private async Task<IReadOnlyDictionary<Guid, UndeliveredAlerts>?> ReadUndeliveredAsync()
    {
        if (database.Away)
            return null;
        using var deadline = new CancellationTokenSource(LongestQuery, time);
        try
        {
            // Npgsql itself waits for the server to confirm a cancellation.
            return await UndeliveredAlerts.ReadAsync(source, deadline.Token).WaitAsync(deadline.Token);
        }
        catch (Exception e) when (e is OperationCanceledException or NpgsqlException || Database.IsAway(e))
        {
            return null;
        }
    }
}
