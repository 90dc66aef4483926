using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>
/// Opens and resolves alerts for faults that last: <c>Alerts:SilenceSeconds</c> (45) and <c>Alerts:HoldSeconds</c> (15).
/// Repeats them to Alertmanager every <c>Alerts:RepeatSeconds</c> (60).
/// </summary>
public sealed partial class AlertWatch(
    AlertStore store, SilenceStore silences, DeliveryStore deliveries, IAlertWording words, LiveClusters live, Database database,
    IConfiguration configuration, TimeProvider time, ILogger<AlertWatch> log) : BackgroundService
{
    /// <summary>The default is longer than agents take to leave a replica that hangs.</summary>
    private readonly int _silence = Seconds(configuration, "Alerts:SilenceSeconds", 45);

    private readonly int _hold = Seconds(configuration, "Alerts:HoldSeconds", 15);
    private readonly int _repeat = Seconds(configuration, "Alerts:RepeatSeconds", 60);
    private readonly ProblemNotices _notices = new(words);
    private long? _repeatedAt;
    private Dictionary<Guid, AlertTimers> _timers = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                if (database.Away)
                {
                    _timers.Clear(); // agents of other replicas are not heard meanwhile
                    continue;
                }

                await LookAsync(stoppingToken);
                await silences.EndExpiredAsync(stoppingToken);
                await RepeatAsync(stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                // The next look finds the same changes.
            }
            catch (Exception e) when (e.GetBaseException() is Npgsql.PostgresException)
            {
                NotKeptUp(log, e); // a full or read-only database must not end the portal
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
                var (head, ended) = (cluster.Head, time.GetUtcNow().AddSeconds(-_timers[cluster.Head.Id].SecondsToResolve));
                cluster.Happened(await store.SetAsync(head, alert, open, Recipient.KeysOf(head.Topology),
                    stored => open ? _notices.Firing(head.Name, stored) : _notices.Resolved(head.Name, stored, ended), cancellationToken));
            }
            catch (Exception e) when (e.GetBaseException() is Npgsql.PostgresException && !Database.IsAway(e))
            {
                NotStored(log, alert.Kind, cluster.Head.Name, e); // one cluster's odd report must not end the watch over all
            }
        }
    }

    /// <summary>Alertmanager resolves an alert that is not repeated, and forgets all of them when it restarts.</summary>
    private async Task RepeatAsync(CancellationToken cancellationToken)
    {
        if (_repeatedAt is { } last && Math.Round(time.GetElapsedTime(last).TotalSeconds) < _repeat)
            return;
        _repeatedAt = time.GetTimestamp();
        var due = live.All.SelectMany(c => Recipient.Of(c.Head.Topology)
            .Where(r => !r.IsMail && new Webhook(r.Address).NeedsRepeats && c.Snapshots.Now.Alerts.Open.Count > 0)
            .Select(r => (c.Head, r))).ToList();
        if (due.Count == 0 || !await store.IsOursToDecideAsync(cancellationToken))
            return;
        foreach (var (head, to) in due)
            await deliveries.QueueRepeatAsync(head.Id, (to.Key, to.Shown), alert => _notices.Firing(head.Name, alert), cancellationToken);
    }

    [LoggerMessage(LogLevel.Error, "Silences could not be ended, or alerts repeated; trying again")]
    private static partial void NotKeptUp(ILogger log, Exception e);

    [LoggerMessage(LogLevel.Error, "The alert {Kind} of {Cluster} could not be stored")]
    private static partial void NotStored(ILogger log, string kind, string cluster, Exception e);
}
