using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;

namespace ClusterPortal.Server.Api;

/// <summary>
/// Behind a load balancer, a client's next request can reach another replica before the notification of its last write does.
/// So a request about a cluster first compares the version in memory with the stored one.
/// </summary>
public sealed class ReadYourWrites(
    RevisionStore revisions, Database database, LiveClusters live, ClusterLoader loader, TimeProvider time) : IMiddleware
{
    /// <summary>Reads must keep working from memory while the database hangs.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(2);

    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        if (context.GetRouteValue("cluster") is string cluster)
            await CatchUpAsync(cluster, context.RequestAborted);
        await next(context);
    }

    public async Task CatchUpAsync(string cluster, CancellationToken cancellationToken)
    {
        if (database.Away || cluster.Any(char.IsControl)) // PostgreSQL refuses a NUL
            return;
        try
        {
            await ReadAsync(cluster).WaitAsync(LongestWait, time, cancellationToken);
        }
        catch (Exception e) when (e is TimeoutException || Database.IsAway(e))
        {
            // Memory is the best there is.
        }
    }

    // Not cancelled with the request: a cluster must not be left half loaded.
    private async Task ReadAsync(string cluster)
    {
        var stored = await revisions.VersionAsync(cluster, CancellationToken.None);
        var held = live.Find(cluster)?.Head;
        if (held is not null && held.Id != stored?.Id)
            await loader.ReadClustersAsync(held.Id, CancellationToken.None);
        if (stored is var (id, version) && (held?.Id != id || held.Version < version))
            await loader.ReadClustersAsync(id, CancellationToken.None);
    }
}
