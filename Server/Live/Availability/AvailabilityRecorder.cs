using System.Runtime.CompilerServices;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>
/// Looks at every cluster once a second and stores the spans. Of several replicas one records a cluster's status, and all record its
/// outages, because a failover may change which one that is.
/// </summary>
public sealed partial class AvailabilityRecorder(
    AvailabilityStore store, TimelineStore timelines, EventStore events, LiveClusters live, Database database, PortalClock clock,
    TimeProvider time, ILogger<AvailabilityRecorder> log) : BackgroundService
{
    /// <summary>Beyond so many spans that the database has not taken, the portal stops watching.</summary>
    private const int MostUnsaved = 200_000;

    /// <summary>Each takes a lock, of which PostgreSQL plans 64 for a connection.</summary>
    private const int MostClustersAtOnce = 50;

    private const string Speaker = "portal";

    private static readonly TimeSpan LongestShutdown = TimeSpan.FromSeconds(2);

    private readonly ConditionalWeakTable<LiveCluster, Watched> _watched = [];
    private readonly UnsavedSpans _unsaved = new();

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        try
        {
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                if (database.Away)
                    continue; // agents of other replicas are not heard meanwhile
                var clusters = live.All.Where(c => c.FirstStarts.IsLoaded && _unsaved.Count < MostUnsaved);
                await SaveAsync([.. clusters.Select(cluster => Look(cluster, time.GetUtcNow())).OfType<EventBatch>()], stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested && !database.Away)
        {
            foreach (var (_, watched) in _watched)
                watched.Status.Pause();
            using var patience = new CancellationTokenSource(LongestShutdown, time);
            await SaveAsync([], patience.Token);
        }
    }

    /// <returns>The facts that the portal adds; null if there are none.</returns>
    private EventBatch? Look(LiveCluster cluster, DateTimeOffset now)
    {
        var head = cluster.Head;
        var watched = _watched.GetValue(cluster, _ => new(new(head.Id, _unsaved), new(_unsaved)));
        watched.Outages.Look(cluster.History, () => cluster.Snapshots.Now with { At = now }, now);
        if (!cluster.IsLedHere)
        {
            watched.Status.Pause();
            return null;
        }

        if (cluster.ChangedSince(ref watched.Seen, now) is { } status)
            watched.View = ClusterView.Of(status, now);
        var facts = watched.Status.Look(watched.View!, cluster.History, cluster.FirstStarts, cluster.NewestReport ?? now, now);
        if (facts.Count == 0)
            return null;
        var told = facts.ConvertAll(fact => new NodeEvent
        {
            Sequence = 0,
            Order = Microseconds.Since1970(now),
            At = now,
            Kind = EventKind.SignalChanged,
            Data = fact.Particulars(clock.At(now), now),
        });
        var moves = told.Where((_, i) => facts[i].MovesWatchedVip).ToHashSet();
        return new(head.Id, head.Name, Agent: null, Speaker, told) { IsAlert = moves.Contains };
    }

    /// <param name="facts">The next look finds those again that are not stored.</param>
    private async Task SaveAsync(List<EventBatch> facts, CancellationToken cancellationToken)
    {
        try
        {
            await store.DeleteAsync(_unsaved.Deleted, cancellationToken);
            await store.CompleteAsync(_unsaved.Completed, cancellationToken);
            await store.SaveAsync(_unsaved.Saved, cancellationToken);
            await timelines.SaveAsync([.. _unsaved.Completed, .. _unsaved.Saved], cancellationToken);
            _unsaved.Clear();
            foreach (var some in facts.Chunk(MostClustersAtOnce))
            {
                foreach (var stored in await events.AddAsync(some, cancellationToken))
                    live.Find(stored.Key)?.Happened([.. stored]);
            }
        }
        catch (Exception e) when (Database.IsAway(e) || e is Npgsql.PostgresException)
        {
            Later(log, Database.IsAway(e) ? LogLevel.Debug : LogLevel.Warning, e.Message);
        }
    }

    [LoggerMessage("Availability will be stored later: {Reason}")]
    private static partial void Later(ILogger log, LogLevel level, string reason);

    private sealed class Watched(ClusterRecorder status, OutageChanges outages)
    {
        public StateMark Seen;

        public ClusterRecorder Status => status;

        public OutageChanges Outages => outages;

        public ClusterView? View { get; set; }
    }
}
