using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;

namespace ClusterPortal.Server.Live;

/// <summary>Loads each cluster's <see cref="FirstStarts"/> once, and stores their changes within a second. Every replica does.</summary>
public sealed partial class FirstStartRecorder(
    FirstStartStore store, LiveClusters live, Database database, TimeProvider time, ILogger<FirstStartRecorder> log) : BackgroundService
{
    private readonly ConditionalWeakTable<LiveCluster, ImmutableHashSet<string>> _stored = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (database.Away)
                continue;
            try
            {
                await LoadAsync(stoppingToken);
                await SaveAsync(stoppingToken);
            }
            catch (Exception e) when (Database.IsAway(e) || e is Npgsql.PostgresException)
            {
                Later(log, e.Message);
            }
        }
    }

    private async Task LoadAsync(CancellationToken cancellationToken)
    {
        if (live.All.Where(cluster => !cluster.FirstStarts.IsLoaded).ToList() is not [_, ..] unknown)
            return;
        var stored = await store.ReadAsync([.. unknown.Select(cluster => cluster.Head.Id)], cancellationToken);
        foreach (var cluster in unknown)
        {
            _stored.AddOrUpdate(cluster, [with(StringComparer.Ordinal), .. stored[cluster.Head.Id]]);
            cluster.StartedBefore(stored[cluster.Head.Id]);
        }
    }

    private async Task SaveAsync(CancellationToken cancellationToken)
    {
        foreach (var cluster in live.All)
        {
            var now = cluster.FirstStarts.Subjects;
            if (!_stored.TryGetValue(cluster, out var before) || ReferenceEquals(now, before))
                continue;
            if (!now.SetEquals(before))
                await store.ChangeAsync(cluster.Head.Id, [.. now.Except(before)], [.. before.Except(now)], cancellationToken);
            _stored.AddOrUpdate(cluster, now);
        }
    }

    [LoggerMessage(LogLevel.Debug, "First starts will be stored later: {Reason}")]
    private static partial void Later(ILogger log, string reason);
}
