using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;

namespace ClusterPortal.Server.Admission;

/// <summary>Decides when this replica collects the files of each watched cluster.</summary>
public sealed partial class WatchRounds(
    WatchCollector collector, LiveClusters live, AgentDirectory agents, AgentConnections connections, Database database,
    TimeProvider time, ILogger<WatchRounds> log) : BackgroundService
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    private Dictionary<Guid, Round> _latest = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Tick, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var watched = live.All.Select(cluster => cluster.Head).Where(head => head.IsWatched);
            _latest = watched.ToDictionary(head => head.Id, head => Continue(head, stoppingToken));
        }
    }

    [LoggerMessage(LogLevel.Error, "The files of {Cluster} could not be collected")]
    private static partial void NotCollected(ILogger log, string cluster, Exception exception);

    /// <summary>No cluster waits for another, whose agents may be slow to answer.</summary>
    private Round Continue(ClusterHead head, CancellationToken cancellationToken)
    {
        var last = _latest.GetValueOrDefault(head.Id) ?? new(Task.FromResult(""), DateTimeOffset.MinValue, Connected: 0);
        List<string> machines = [.. agents.Of(head.Id).Where(a => !a.IsProbe).Select(a => a.Node).Order(StringComparer.Ordinal)];
        var connected = machines.Count(machine => connections.Of(head.Id, machine) is not null);
        var now = time.GetUtcNow();
        var isDue = connected != last.Connected || (now - last.Began).Duration() >= Interval;
        if (!isDue || connected == 0 || !last.Digest.IsCompleted || database.Away)
            return last;
        return new(Task.Run(() => CollectAsync(head, machines, last.Digest, cancellationToken), cancellationToken), now, connected);
    }

    private async Task<string> CollectAsync(
        ClusterHead head, List<string> machines, Task<string> last, CancellationToken cancellationToken)
    {
        var followed = await last;
        try
        {
            return await collector.CollectAsync(head, machines, followed, cancellationToken);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            NotCollected(log, head.Name, e); // the next round tries again
            return followed;
        }
    }

    /// <param name="Connected">How many machines were connected to this replica. A new one need not wait for the interval.</param>
    private sealed record Round(Task<string> Digest, DateTimeOffset Began, int Connected);
}
