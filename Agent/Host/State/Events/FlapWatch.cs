using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State.Events;

/// <summary>
/// Finds the conditions and resources that keep failing and recovering. A report is a sample, and would be healthy between two
/// failures; the events show them all. Safe from any thread.
/// </summary>
public sealed class FlapWatch(TimeProvider time)
{
    private const int Failures = 3;

    /// <summary>Beyond this many, further ones are watched only when others have become quiet.</summary>
    private const int MostWatched = 256;

    private static readonly TimeSpan SameFault = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Group, string Name), History> _histories = [];

    /// <summary>The groups that have not started since they failed. A start that fails again and again is no flapping.</summary>
    private readonly HashSet<string> _failed = new(StringComparer.Ordinal);

    /// <summary>The copies and primary roles that the cluster holds back. It refuses their start, which is no failure of theirs.</summary>
    private readonly HashSet<string> _heldBack = new(StringComparer.Ordinal);

    /// <value>By a resource's name. The built-in condition of a database's copy fails and recovers in every failover.</value>
    internal Func<string, bool> IsCopy { get; set; } = _ => false;

    public IReadOnlyList<string> Warnings()
    {
        lock (_lock)
        {
            return [.. _histories.Where(one => one.Value.Flaps && !IsOver(one.Value)).Select(one => NodeWarning.Of(NodeWarning.Flapping,
                $"{one.Key.Group + "/" + one.Key.Name}: {one.Value.Count} failures; the last: {one.Value.Reason}"))];
        }
    }

    /// <summary>An operator has dealt with the group's failures.</summary>
    public void Forget(string group)
    {
        lock (_lock)
            Remove(one => one.Key.Group == group);
    }

    internal void Note(string kind, IReadOnlyDictionary<string, string> data)
    {
        if (kind is not (EventKind.GroupStarted or EventKind.GroupFailed or EventKind.ConditionFailed or EventKind.ConditionRecovered))
            return;
        var (group, condition) = (data.GetValueOrDefault("group", ""), data.GetValueOrDefault("condition", ""));
        var isCopy = IsCopy(condition);
        lock (_lock)
        {
            if (kind == EventKind.GroupStarted)
                _failed.Remove(group);
            else if (isCopy)
                _ = kind == EventKind.ConditionFailed ? _heldBack.Add(condition) : _heldBack.Remove(condition);
            else if (kind == EventKind.ConditionFailed && !group.Contains(',', StringComparison.Ordinal)) // not a list of further groups
                Count(kind, group, condition, data.GetValueOrDefault("detail"));
            else if (kind == EventKind.GroupFailed && _failed.Add(group) && !_heldBack.Contains(data.GetValueOrDefault("resource", "")))
                Count(kind, group, data.GetValueOrDefault("resource", ""), data.GetValueOrDefault("reason"));
        }
    }

    private void Count(string kind, string group, string name, string? reason)
    {
        Remove(one => IsOver(one.Value));
        if (!_histories.TryGetValue((group, name), out var history))
        {
            if (_histories.Count >= MostWatched)
                return;
            _histories[(group, name)] = history = new();
        }

        // A resource and its built-in condition report the same fault, such as a pulled cable.
        if (history.Recent is [.., var last] && history.Kind != kind && time.GetElapsedTime(last) < SameFault)
            return;
        history.Kind = kind;
        history.Recent.RemoveAll(at => time.GetElapsedTime(at) > Window);
        history.Recent.Add(time.GetTimestamp());
        history.Count = history.Flaps ? history.Count + 1 : history.Recent.Count;
        history.Reason = reason;
        if (history.Recent.Count > Failures)
            history.Recent.RemoveAt(0);
    }

    private bool IsOver(History history) => time.GetElapsedTime(history.Recent[^1]) > (history.Flaps ? Quiet : Window);

    private void Remove(Func<KeyValuePair<(string Group, string Name), History>, bool> which)
    {
        foreach (var (key, _) in _histories.Where(which).ToList())
            _histories.Remove(key);
    }

    private sealed class History
    {
        /// <value>The timestamps of the latest failures, the oldest first.</value>
        public List<long> Recent { get; } = [];

        public int Count { get; set; }

        public bool Flaps => Count >= Failures;

        /// <value>Of the event that was counted last.</value>
        public string? Kind { get; set; }

        public string? Reason { get; set; }
    }
}
