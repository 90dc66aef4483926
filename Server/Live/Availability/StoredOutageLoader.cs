using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>Reads the stored outages when the portal starts. They supply the downtimes of moves whose facts are no longer held.</summary>
internal sealed partial class StoredOutageLoader(
    AvailabilityStore store, LiveClusters live, TimeProvider time, ILogger<StoredOutageLoader> log) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        foreach (var cluster in live.All.Select(one => one.Head))
        {
            try
            {
                var outages = await store.OutagesAsync(cluster.Id, KeptHistory.All(time.GetUtcNow()), stoppingToken);
                live.Find(cluster.Id)?.Stored(outages);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                NotLoaded(log, cluster.Name, e.Message); // an unreadable record must not end the portal
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The stored downtimes of {Cluster} will be read at the portal's next start: {Reason}")]
    private static partial void NotLoaded(ILogger log, string cluster, string reason);
}
