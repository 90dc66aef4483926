using System.Runtime.CompilerServices;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>
/// Looks at every cluster once a second and stores the spans. Of several replicas one records a cluster's state, and all record its
/// gaps, because a failover may change which one that is.
/// </summary>
public sealed partial class AvailabilityRecorder(
    AvailabilityStore store, TimelineStore timelines, LiveClusters live, Database database, TimeProvider time,
    ILogger<AvailabilityRecorder> log) : BackgroundService
{
    /// <summary>Beyond so many spans that the database has not taken, the portal stops watching.</summary>
    private const int MostUnsaved = 200_000;

    private static readonly TimeSpan LongestShutdown = TimeSpan.FromSeconds(2);

    private readonly ConditionalWeakTable<LiveCluster, Watched> _watched = [];
    private readonly Dictionary<(Guid, string, long), AvailabilitySpan> _unsaved = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                if (database.Away)
                    continue; // agents of other replicas are not heard meanwhile
                foreach (var cluster in live.All.Where(c => c.FirstStarts.IsLoaded && _unsaved.Count < MostUnsaved))
                    Look(cluster, time.GetUtcNow());
                await SaveAsync(stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested && !database.Away)
        {
            foreach (var (_, watched) in _watched)
                watched.Meter.Pause();
            using var patience = new CancellationTokenSource(LongestShutdown, time);
            await SaveAsync(patience.Token);
        }
    }

    private void Look(LiveCluster cluster, DateTimeOffset now)
    {
        if (!_watched.TryGetValue(cluster, out var watched))
            _watched.Add(cluster, watched = new(new(cluster.Head.Id, Add)));
        watched.Gaps.Look(cluster.Events, () => cluster.Snapshots.Now with { At = now }, now).ForEach(Add);
        if (!cluster.IsLedHere)
        {
            watched.Meter.Pause();
            return;
        }

        if (cluster.ChangedSince(ref watched.Seen, now) is { } status)
            watched.View = ClusterView.Of(status, now);
        watched.Meter.Look(watched.View!, cluster.FirstStarts, cluster.NewestReport ?? now, now);
    }

    private void Add(AvailabilitySpan span) => _unsaved[(span.ClusterId, span.Subject, span.Id)] = span;

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        try
        {
            // Outages first: a served span may cover one.
            await store.SaveAsync(_unsaved.Values.OrderBy(span => span.State != ServedState.NotServed), cancellationToken);
            await timelines.SaveAsync(_unsaved.Values, cancellationToken);
            _unsaved.Clear();
        }
        catch (Exception e) when (Database.IsAway(e) || e is Npgsql.PostgresException)
        {
            Later(log, Database.IsAway(e) ? LogLevel.Debug : LogLevel.Warning, e.Message);
        }
    }

    [LoggerMessage("Availability will be stored later: {Reason}")]
    private static partial void Later(ILogger log, LogLevel level, string reason);

    private sealed class Watched(AvailabilityMeter meter)
    {
        public StateMark Seen;

        public AvailabilityMeter Meter => meter;

        public EventGaps Gaps { get; } = new();

        public ClusterView? View { get; set; }
    }
}
