using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>The timers of one live cluster, with what was sent while the database's disk was full.</summary>
internal sealed class TimedAlerts(int silenceSeconds, int holdSeconds)
{
    private StateMark _seen;

    public AlertTimers Timers { get; } = new(silenceSeconds, holdSeconds);

    public UnstoredAlerts Unstored { get; init; } = new();

    /// <summary>It costs next to nothing while the cluster's state stays the same and no change is pending.</summary>
    public IReadOnlyList<(ClusterAlert Alert, bool Open)> Look(LiveCluster cluster, DateTimeOffset now)
    {
        if (!Timers.IsIdle)
            _seen = default;
        return cluster.ChangedSince(ref _seen, now) is { } status ? Timers.Look(Unstored.ApplyTo(status), now, cluster.FirstStarts) : [];
    }
}
