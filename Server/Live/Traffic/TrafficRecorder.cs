using ClusterPortal.Server.Data;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>Samples all clusters every ten seconds and stores the sums once a minute, in one batch.</summary>
public sealed partial class TrafficRecorder(TrafficStore store, LiveClusters live, TimeProvider time, ILogger<TrafficRecorder> log)
    : BackgroundService
{
    private static readonly TimeSpan Slot = TimeSpan.FromSeconds(TrafficMeter.SampleSeconds);

    /// <summary>Minutes wait this long for a database that is away.</summary>
    internal static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(10);

    private readonly TrafficMeter _meter = new();
    private readonly List<TrafficRow> _unsaved = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (true)
        {
            // In the middle of each slot, so that a late timer neither skips nor repeats one.
            var now = time.GetUtcNow();
            await Task.Delay(TrafficPeriods.Floor(now + (Slot / 2), Slot) + (Slot / 2) - now, time, stoppingToken);
            now = time.GetUtcNow();
            _meter.Sample(live.All.Select(c => c.Snapshots.Now), now,
                (id, node) => !live.IsDivided || live.Find(id)?.IsOnlyElsewhere(node) == false);
            _unsaved.AddRange(_meter.Drain(TrafficPeriods.Floor(now + Slot, TrafficPeriods.Minute)));
            _unsaved.RemoveAll(row => now - row.At > LongestWait);
            try
            {
                await store.AddMinutesAsync(_unsaved, stoppingToken);
                _unsaved.Clear();
            }
            catch (Exception e) when (Database.IsAway(e))
            {
                Later(log, e.Message);
            }
        }
    }

    [LoggerMessage(LogLevel.Debug, "Traffic will be stored later: {Reason}")]
    private static partial void Later(ILogger log, string reason);
}
