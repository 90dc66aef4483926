using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.State.Events;

/// <summary>
/// Finds the conditions and resources that keep failing and recovering. A report is a sample, and would be healthy between two
/// failures; the events show them all. Failures in a pause of the network do not count. Safe from any thread.
/// </summary>
public sealed class FlapWatch(TimeProvider time)
{
    private const int Failures = 3;

    /// <summary>Beyond this many, further ones are watched only when others have become quiet.</summary>
    private const int MostWatched = 256;

    /// <summary>So many of the latest failures of each can still be excused.</summary>
    private const int MostExcusable = 16;

    private static readonly TimeSpan SameFault = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan Quiet = TimeSpan.FromMinutes(5);

    /// <summary>While a peer is silent, failures wait for this long. It may be dead, and then no pause is ever reported.</summary>
    private static readonly TimeSpan LongestSilence = TimeSpan.FromMinutes(1);

    /// <summary>After a peer's return they wait for this long, in which a pause is reported and this node learns of it.</summary>
    private static readonly TimeSpan LongestInquiry = TimeSpan.FromSeconds(15);

    private readonly Lock _lock = new();
    private readonly Dictionary<(string Group, string Name), History> _histories = [];

    /// <summary>The groups that have not started since they failed. A start that fails again and again is no flapping.</summary>
    private readonly HashSet<string> _failed = new(StringComparer.Ordinal);

    /// <summary>The copies and primary roles that the cluster holds back. It refuses their start, which is no failure of theirs.</summary>
    private readonly HashSet<string> _heldBack = new(StringComparer.Ordinal);

    /// <summary>The latest silence of a peer, which may turn out to be a pause of the network.</summary>
    private Silence? _silence;

    /// <value>By a resource's name. The built-in condition of a database's copy fails and recovers in every failover.</value>
    internal Func<string, bool> IsCopy { get; set; } = _ => false;

    /// <value>Called on the heartbeat loop's thread when a silent peer is heard again, so it must not block.</value>
    internal Action PeerReturned { get; set; } = () => { };

    /// <value>There is something that a pause could excuse.</value>
    internal bool HasFailures
    {
        get
        {
            lock (_lock)
                return _histories.Values.Any(history => Now - history.LastFailure <= Window);
        }
    }

    private TimeSpan Now => time.GetElapsedTime(0);

    public IReadOnlyList<string> Warnings()
    {
        lock (_lock)
        {
            var waitingFrom = Now < _silence?.WaitUntil ? _silence.From : TimeSpan.MaxValue;
            var warnings = new List<string>();
            foreach (var ((group, name), history) in _histories)
            {
                var tally = history.Before(waitingFrom);
                if (!tally.Flaps || tally.IsOver(Now))
                    continue;
                var subject = group + "/" + name;
                warnings.Add(NodeWarning.Of(NodeWarning.Flapping, $"{subject}: {tally.Count} failures; the last: {tally.Reason}"));
            }

            return warnings;
        }
    }

    /// <summary>An operator has dealt with the group's failures.</summary>
    public void Forget(string group)
    {
        lock (_lock)
            Remove(one => one.Key.Group == group);
    }

    /// <summary>The failures of that time belong to a pause of the network, which has an alert of its own.</summary>
    internal void Excuse(TimeSpan beganAgo, TimeSpan endedAgo)
    {
        lock (_lock)
        {
            foreach (var history in _histories.Values)
                history.Excuse(Now - beganAgo, Now - endedAgo);
        }
    }

    internal void Note(string kind, IReadOnlyDictionary<string, string> data)
    {
        if (kind == EventKind.NodeDead)
            NoteSilence(data.GetValueOrDefault("sinceMs"));
        else if (kind == EventKind.NodeUp)
            NoteReturn();
        else if (kind is EventKind.GroupStarted or EventKind.GroupFailed or EventKind.ConditionFailed or EventKind.ConditionRecovered)
            NoteHealth(kind, data);
    }

    private void NoteSilence(string? sinceMs)
    {
        var length = double.TryParse(sinceMs, CultureInfo.InvariantCulture, out var ms) ? ms : 0;
        lock (_lock)
            _silence = new(From: Now - TimeSpan.FromMilliseconds(Math.Min(length, Window.TotalMilliseconds)), Now + LongestSilence);
    }

    private void NoteReturn()
    {
        lock (_lock)
        {
            if (_silence is null)
                return;
            _silence = _silence with { WaitUntil = Now + LongestInquiry };
        }

        PeerReturned();
    }

    private void NoteHealth(string kind, IReadOnlyDictionary<string, string> data)
    {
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
        Remove(one => Now - one.Value.LastFailure > Window);
        if (!_histories.TryGetValue((group, name), out var history))
        {
            if (_histories.Count >= MostWatched)
                return;
            _histories[(group, name)] = history = new();
        }

        history.Add(new Failure(Now, kind, reason));
    }

    private void Remove(Func<KeyValuePair<(string Group, string Name), History>, bool> which)
    {
        foreach (var (key, _) in _histories.Where(which).ToList())
            _histories.Remove(key);
    }

    /// <param name="WaitUntil">Until then, the failures since <paramref name="From"/> raise no warning.</param>
    private sealed record Silence(TimeSpan From, TimeSpan WaitUntil);

    /// <param name="Kind">Of its event.</param>
    private sealed record Failure(TimeSpan At, string Kind, string? Reason);

    /// <summary>A pause is reported only after its end, so the latest failures are kept apart and counted anew each time.</summary>
    private sealed class History
    {
        private readonly List<Failure> _excusable = [];
        private Tally _older = Tally.Empty;

        public TimeSpan LastFailure { get; private set; }

        public void Add(Failure failure)
        {
            LastFailure = failure.At;
            _excusable.Add(failure);
            if (_excusable.Count <= MostExcusable)
                return;
            _older = _older.After(_excusable[0]);
            _excusable.RemoveAt(0);
        }

        public void Excuse(TimeSpan from, TimeSpan to) => _excusable.RemoveAll(failure => failure.At >= from && failure.At <= to);

        public Tally Before(TimeSpan end) =>
            _excusable.Where(failure => failure.At < end).Aggregate(_older, (tally, failure) => tally.After(failure));
    }

    /// <param name="Recent">The latest failures that were counted, the oldest first.</param>
    private sealed record Tally(IReadOnlyList<Failure> Recent, int Count)
    {
        public static readonly Tally Empty = new([], 0);

        public bool Flaps => Count >= Failures;

        public string? Reason => Recent[^1].Reason;

        public bool IsOver(TimeSpan now) => Recent is [.., var last] && now - last.At > (Flaps ? Quiet : Window);

        public Tally After(Failure failure)
        {
            if (IsOver(failure.At))
                return Empty.After(failure);

            // A resource and its built-in condition report the same fault, such as a pulled cable.
            if (Recent is [.., var last] && last.Kind != failure.Kind && failure.At - last.At < SameFault)
                return this;
            var recent = Recent.Where(earlier => failure.At - earlier.At <= Window).Append(failure).TakeLast(Failures).ToList();
            return new(recent, Flaps ? Count + 1 : recent.Count);
        }
    }
}
