using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>
/// Opens and resolves alerts for faults that last: <c>Alerts:SilenceSeconds</c> (45) and <c>Alerts:HoldSeconds</c> (15).
/// </summary>
public sealed partial class AlertWatch(
    AlertStore store, LiveClusters live, Database database, IConfiguration configuration, TimeProvider time, ILogger<AlertWatch> log)
    : BackgroundService
{
    /// <summary>The default is longer than agents take to leave a replica that hangs.</summary>
    private readonly int _silence = Seconds(configuration, "Alerts:SilenceSeconds", 45);

    private readonly int _hold = Seconds(configuration, "Alerts:HoldSeconds", 15);
    private Dictionary<Guid, AlertTimers> _timers = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                if (database.Away)
                    _timers.Clear(); // agents of other replicas are not heard meanwhile
                else
                    await LookAsync(stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                // The next look finds the same changes.
            }
        }
    }

    private static int Seconds(IConfiguration configuration, string setting, int otherwise) =>
        configuration.GetValue(setting, otherwise) is > 0 and <= 86_400 and var seconds
            ? seconds
            : throw new InvalidOperationException($"{setting} must be from 1 to 86400 seconds.");

    private async Task LookAsync(CancellationToken cancellationToken)
    {
        var clusters = live.All.ToList();
        _timers = clusters.ToDictionary(c => c.Head.Id, c => _timers.GetValueOrDefault(c.Head.Id) ?? new(_silence, _hold));
        List<(LiveCluster Cluster, ClusterAlert Alert, bool Open)> changes =
            [.. clusters.SelectMany(c => _timers[c.Head.Id].Look(c, time.GetUtcNow()).Select(a => (c, a.Alert, a.Open)))];
        if (changes.Count == 0 || !await store.IsOursToDecideAsync(cancellationToken))
            return;
        foreach (var (cluster, alert, open) in changes)
        {
            try
            {
                cluster.Happened(await store.SetAsync(cluster.Head, alert, open, AlertingEvents.IsDue, cancellationToken));
            }
            catch (Npgsql.PostgresException e) when (!Database.IsAway(e))
            {
                NotStored(log, alert.Kind, cluster.Head.Name, e); // one cluster's odd report must not end the watch over all
            }
        }
    }

    [LoggerMessage(LogLevel.Error, "The alert {Kind} of {Cluster} could not be stored")]
    private static partial void NotStored(ILogger log, string kind, string cluster, Exception e);
}
