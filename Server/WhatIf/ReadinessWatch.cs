using ClusterPortal.Server.Live;

namespace ClusterPortal.Server.WhatIf;

/// <summary>Checks the clusters whose readiness is missing or outdated, within <c>Readiness:CpuPercent</c> (5) of one CPU.</summary>
public sealed partial class ReadinessWatch(
    ReadinessService readiness, LiveClusters live, IConfiguration configuration, TimeProvider time, ILogger<ReadinessWatch> log)
    : BackgroundService
{
    private const int ManyClusters = 100;

    /// <summary>Unused time is saved up to this, so that a small fleet never waits for its share.</summary>
    private static readonly TimeSpan MostSaved = TimeSpan.FromSeconds(3);

    /// <summary>A cluster is checked once it has stopped changing, or after this long.</summary>
    private static readonly TimeSpan LongestUnrest = TimeSpan.FromSeconds(30);

    private Dictionary<LiveCluster, Waiting> _waiting = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var share = Math.Clamp(configuration.GetValue("Readiness:CpuPercent", 5.0), 0, 100) / 100;
        var saved = share > 0 ? MostSaved : TimeSpan.Zero;
        using var timer = new PeriodicTimer(Period(), time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            saved = TimeSpan.FromTicks(Math.Min((saved + (timer.Period * share)).Ticks, MostSaved.Ticks));
            timer.Period = Period();
            foreach (var cluster in Due(time.GetUtcNow()))
            {
                if (saved <= TimeSpan.Zero)
                    break;
                var began = time.GetTimestamp();
                await CheckAsync(cluster, stoppingToken);
                saved -= time.GetElapsedTime(began);
            }
        }
    }

    private TimeSpan Period() => TimeSpan.FromSeconds(live.All.Skip(ManyClusters).Any() ? 10 : 2);

    /// <summary>Marks outdated results. Clusters with agents come first, then those that have waited longest.</summary>
    private List<LiveCluster> Due(DateTimeOffset now)
    {
        var waiting = new Dictionary<LiveCluster, Waiting>();
        foreach (var cluster in live.All)
        {
            var (inputs, shown) = (ReadinessService.Inputs(cluster), cluster.Snapshots.Now.Readiness);
            if (readiness.Current(cluster, inputs) is { } current)
            {
                if (!ReferenceEquals(shown, current))
                    cluster.Assessed(current);
                continue;
            }

            if (shown is { Outdated: false })
                cluster.Assessed(shown with { Outdated = true });
            var last = _waiting.GetValueOrDefault(cluster);
            waiting[cluster] = new(inputs, last?.Since ?? now, last?.Inputs == inputs || now - last?.Since >= LongestUnrest);
        }

        _waiting = waiting;
        return [.. waiting.Where(w => w.Value.IsDue)
            .OrderByDescending(w => w.Key.Snapshots.Now.Nodes.Any(n => n.Connected)).ThenBy(w => w.Value.Since).Select(w => w.Key)];
    }

    private async Task CheckAsync(LiveCluster cluster, CancellationToken cancellationToken)
    {
        _waiting.Remove(cluster);
        try
        {
            await readiness.OfAsync(cluster, cancellationToken);
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            NotChecked(log, cluster.Head.Name, e); // one cluster's simulation must not stop the portal
        }
    }

    [LoggerMessage(LogLevel.Error, "The failover readiness of {Cluster} could not be checked")]
    private static partial void NotChecked(ILogger log, string cluster, Exception exception);

    private sealed record Waiting(int Inputs, DateTimeOffset Since, bool IsDue);
}
