using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>The starts and ends of one cluster's alerts that were sent while the database's disk was full, until they are stored.</summary>
internal sealed class UnstoredAlerts
{
    private const int MostChanges = 2_000;

    private readonly Queue<(ClusterAlert Alert, bool Open, DateTimeOffset At)> _changes = new();

    public bool IsEmpty => _changes.Count == 0;

    /// <returns>The alerts as they will be stored.</returns>
    public List<ClusterAlert> Add(ClusterStatus status, IReadOnlyList<ClusterAlert> alerts, bool open, DateTimeOffset now)
    {
        var opened = ApplyTo(status).Alerts.Open.ToDictionary(AlertTimers.Key, alert => alert.OpenedAt);
        var dated = alerts.Select(alert => alert with { OpenedAt = opened.GetValueOrDefault(AlertTimers.Key(alert), now) }).ToList();
        foreach (var alert in dated)
            _changes.Enqueue((alert, open, now));
        while (_changes.Count > MostChanges)
            _changes.Dequeue();
        return dated;
    }

    /// <summary>The status as it would be if all were stored.</summary>
    public ClusterStatus ApplyTo(ClusterStatus status)
    {
        if (IsEmpty)
            return status;
        var open = status.Alerts.Open.ToDictionary(AlertTimers.Key);
        foreach (var change in _changes)
        {
            if (change.Open)
                open[AlertTimers.Key(change.Alert)] = change.Alert;
            else
                open.Remove(AlertTimers.Key(change.Alert));
        }

        return status with { Alerts = status.Alerts with { Open = [.. open.Values] } };
    }

    /// <param name="store">Gets each alert, whether it opened or ended, and when.</param>
    public async Task StoreAsync(Func<ClusterAlert, bool, DateTimeOffset, Task> store)
    {
        while (_changes.TryPeek(out var change))
        {
            await store(change.Alert, change.Open, change.At);
            _changes.Dequeue();
        }
    }
}
