using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>
/// Adds up the minutes of each quarter of an hour, and deletes what is too old or exceeds a cluster's <c>Retention:TrafficMegabytes</c>
/// (256). Every replica does so; they reach the same rows, and the first one's stay.
/// </summary>
public sealed partial class TrafficRollup(TrafficStore store, IConfiguration configuration, TimeProvider time, ILogger<TrafficRollup> log)
    : BackgroundService
{
    private const int RowsAtOnce = 1_000;

    /// <summary>Time for every replica to store the quarter's last minute, also one that keeps it until the database is back.</summary>
    private static readonly TimeSpan Grace = TrafficRecorder.LongestWait + TimeSpan.FromMinutes(1);

    private DateTimeOffset _next;

    public async Task RunAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var end = TrafficPeriods.Floor(now - Grace, TrafficPeriods.Quarter);
        if (_next >= end)
            return;
        // From the oldest minute, because the portal may have been stopped for longer than minutes are kept.
        for (var from = _next; await store.FirstMinuteAsync(from, cancellationToken) is { } minute && minute < end;)
        {
            var quarter = TrafficPeriods.Floor(minute, TrafficPeriods.Quarter);
            await AddUpAsync(quarter, cancellationToken);
            from = quarter + TrafficPeriods.Quarter;
        }

        var mostBytes = configuration.GetValue("Retention:TrafficMegabytes", 256L) * 1024 * 1024;
        await store.ForgetAsync(now - TrafficPeriods.MinutesKept, now - TrafficPeriods.QuartersKept, mostBytes, cancellationToken);
        _next = end;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TrafficPeriods.Minute, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await RunAsync(time.GetUtcNow(), stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                Later(log, e.Message);
            }
        }
    }

    private async Task AddUpAsync(DateTimeOffset quarter, CancellationToken cancellationToken)
    {
        var (quarters, minutes) = (new List<TrafficRow>(), new List<TrafficRow>());
        await foreach (var row in store.NotAddedUpAsync(quarter, quarter + TrafficPeriods.Quarter, cancellationToken))
        {
            if (minutes is [var first, ..] && (first.ClusterId, first.Service) != (row.ClusterId, row.Service))
                CloseService();
            minutes.Add(row);
            if (quarters.Count < RowsAtOnce)
                continue;
            await store.AddQuartersAsync(quarters, cancellationToken);
            quarters.Clear();
        }

        if (minutes.Count > 0)
            CloseService();
        await store.AddQuartersAsync(quarters, cancellationToken);

        void CloseService()
        {
            var sum = new TrafficSum();
            foreach (var (_, minute) in TrafficSum.Of(minutes))
                sum.Append(minute);
            quarters.Add(new(minutes[0].ClusterId, minutes[0].Service, quarter, "", sum.Samples, sum.Write()));
            minutes.Clear();
        }
    }

    [LoggerMessage(LogLevel.Debug, "Traffic will be added up later: {Reason}")]
    private static partial void Later(ILogger log, string reason);
}
