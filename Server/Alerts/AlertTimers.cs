using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>
/// Decides when one cluster's faults have lasted, or have been gone, long enough. It counts the seconds in which the portal looked,
/// so its own restart or stall is never taken for a fault.
/// </summary>
public sealed class AlertTimers(int silenceSeconds, int holdSeconds)
{
    private const int MostSecondsToResolve = 5;

    /// <summary>For how many looks the snapshot has contradicted the stored state of each alert.</summary>
    private Dictionary<(string Kind, string Subject, string? Item), int> _looks = [];

    private StateMark _seen;

    public int SecondsToResolve => Math.Min(holdSeconds, MostSecondsToResolve);

    /// <summary>
    /// Called once a second. Repeats a change until the snapshot shows that it is stored. An alert whose silence has ended opens again.
    /// </summary>
    public IReadOnlyList<(ClusterAlert Alert, bool Open)> Look(ClusterStatus status, DateTimeOffset now)
    {
        var faults = AlertConditions.Of(status, now, silenceSeconds);
        var open = status.Alerts.Open;
        var stored = open.ToLookup(Key);
        List<(ClusterAlert Alert, bool Open)> changes =
        [
            .. faults.Where(a => !stored[Key(a)].Any(known => a.Silenced || !known.Silenced)).DistinctBy(Key).Select(a => (a, true)),
            .. open.ExceptBy(faults.Select(Key), Key).Where(a => AlertRecovery.IsShown(a, status, now)).Select(a => (a, false)),
        ];
        _looks = changes.ToDictionary(c => Key(c.Alert), c => _looks.GetValueOrDefault(Key(c.Alert)) + 1);
        return changes.FindAll(c => _looks[Key(c.Alert)] > SecondsFor(c.Alert, c.Open));
    }

    /// <summary>The same for a live cluster. It costs next to nothing while its state stays the same and no change is pending.</summary>
    public IReadOnlyList<(ClusterAlert Alert, bool Open)> Look(LiveCluster cluster, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        if (_looks.Count > 0)
            _seen = default;
        return cluster.ChangedSince(ref _seen, now) is { } status ? Look(status, now) : [];
    }

    private static (string, string, string?) Key(ClusterAlert alert) => (alert.Kind, alert.Subject, alert.Item);

    private int SecondsFor(ClusterAlert alert, bool open) => !open ? SecondsToResolve
        : alert.Kind is ProblemCode.ClusterSilent or ProblemCode.AgentAway ? silenceSeconds : holdSeconds;
}
