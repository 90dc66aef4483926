using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Alerting;

/// <summary>
/// Decides when one cluster's faults have lasted, or have been gone, long enough. It counts the seconds in which the sender looked,
/// so its own restart or stall is never taken for a fault.
/// </summary>
public sealed class AlertTimers(int silenceSeconds, int holdSeconds)
{
    public const int UsualHoldSeconds = 15;

    /// <summary>Longer than agents take to leave a portal that hangs.</summary>
    public const int UsualSilenceSeconds = 45;

    private const int MostSecondsToResolve = 5;

    /// <summary>For a node or group that was added to a running cluster, and has never run.</summary>
    private const int FirstStartSeconds = 1_800;

    /// <summary>An observer whose test has failed for long repeats it within this time.</summary>
    private static readonly TimeSpan LongestTestPause = TimeSpan.FromSeconds(30);

    private readonly PendingOutages _outages = new();

    /// <summary>By subject, the last look at which the alert not-served was open.</summary>
    private readonly Dictionary<string, DateTimeOffset> _notServedAt = new(StringComparer.Ordinal);

    /// <summary>For how many looks the snapshot has contradicted the stored state of each alert.</summary>
    private Dictionary<((string, string, string?) Alert, bool Open, bool IsAwaited), int> _looks = [];

    /// <value>At the last look, a message that takes events along was about to be sent, or watched software was failing over.</value>
    public bool HoldsEvents { get; private set; }

    /// <value>No change is being timed, so the next look may wait until the status changes.</value>
    public bool IsIdle => _looks.Count == 0 && _outages.IsEmpty;

    private int SecondsToResolve => Math.Min(holdSeconds, MostSecondsToResolve);

    /// <summary>
    /// Called once a second. Repeats a change until the snapshot shows that it is stored. An alert whose silence has ended opens again.
    /// </summary>
    /// <param name="starts">Null: everything has run before.</param>
    /// <returns>What clients feel first.</returns>
    public IReadOnlyList<(ClusterAlert Alert, bool Open)> Look(ClusterStatus status, DateTimeOffset now, FirstStarts? starts = null)
    {
        var (view, faults) = (ClusterView.Of(status, now), AlertConditions.Of(status, now, silenceSeconds));
        var isFirst = Deployment.IsFirst(view, starts ??= FirstStarts.Unknown);
        var awaited = AlertConditions.Of(status, now, silenceSeconds, Deployment.Awaited(view, starts)).Select(Key).ToHashSet();
        var open = status.Alerts.Open;
        NoteNotServed(open, status.At);
        var stored = open.ToLookup(Key);
        var earlier = _looks;
        _looks = [];
        var unsent = faults.Where(a => !isFirst && !stored[Key(a)].Any(known => a.Silenced || !known.Silenced)).DistinctBy(Key)
            .ToList();
        _outages.Look(view, unsent.Where(a => !awaited.Contains(Key(a))));
        var opening = unsent.ConvertAll(a => Counted(_outages.Dated(a), opens: true));
        var ending = open.ExceptBy(faults.Select(Key), Key).Where(a => AlertRecovery.IsShown(a, status, now))
            .Select(a => Counted(a, opens: false)).ToList();
        HoldsEvents = opening.Concat(ending).Any(c => c.Alert.TakesEvents() && c.Seconds <= holdSeconds)
            || (!view.IsObserved && opening.Exists(MayBecomeLostNode))
            || view.Groups.Any(group => Watching.IsChanging(view, group.Name));
        return
        [
            .. Opening(opening).Select(c => c.Alert).OrderBy(AlertRank.Of).Select(a => (a, true)),
            .. Ending(ending, open).Select(c => c.Alert).OrderBy(AlertRank.Of).Select(a => (a, false)),
        ];

        Change Counted(ClusterAlert alert, bool opens)
        {
            var key = (Key(alert), opens, IsAwaited: awaited.Contains(Key(alert)));
            var seconds = !opens ? SecondsToResolve : key.IsAwaited ? Math.Max(holdSeconds, FirstStartSeconds)
                : alert.Kind is ProblemCode.ClusterSilent or ProblemCode.AgentAway ? silenceSeconds : holdSeconds;
            var lasted = opens ? Math.Max(_outages.EarlierLooks(alert), SecondsUnanswered(alert, view)) : 0;
            _looks[key] = opens && AwaitsTest(alert) ? 0 : Math.Max(earlier.GetValueOrDefault(key), lasted) + 1;
            return new(alert, seconds, Overdue: _looks[key] - seconds);
        }
    }

    /// <summary>For how long the reports have shown its recovery, including the wait for other ends.</summary>
    public int SecondsGone(ClusterAlert alert) => _looks.GetValueOrDefault((Key(alert), false, false), 1) - 1;

    public static (string, string, string?) Key(ClusterAlert alert) => (alert.Kind, alert.Subject, alert.Item);

    private void NoteNotServed(IReadOnlyList<ClusterAlert> open, DateTimeOffset now)
    {
        foreach (var (subject, _) in _notServedAt.Where(one => (now - one.Value).Duration() > LongestTestPause))
            _notServedAt.Remove(subject);
        foreach (var alert in open.Where(one => one.Kind == ProblemCode.NotServed))
            _notServedAt[alert.Subject] = now;
    }

    /// <summary>A node that reboots is still a member for a deadtime. The move off it belongs in the message about its loss.</summary>
    private bool MayBecomeLostNode(Change change) =>
        change.Alert is { Kind: ProblemCode.AgentAway, Silenced: false } && change.Seconds + change.Overdue <= holdSeconds;

    /// <summary>The status shows an outage seconds after a test's first miss. The sender must see a third of the hold itself.</summary>
    private int SecondsUnanswered(ClusterAlert alert, ClusterView view)
    {
        if (!ClientOutcome.IsOutage(alert.Kind))
            return 0;
        var tested = view.Served.OfService(alert.Subject) ?? view.Served.OfGroup(alert.Subject);
        return tested is { State: ServedState.NotServed, Since: { } firstMiss }
            ? (int)Math.Clamp((view.Status.At - firstMiss).TotalSeconds, 0, 2.0 * holdSeconds / 3)
            : 0;
    }

    /// <summary>After an outage, clients are back before the observers test again. That looks like a test that is blocked.</summary>
    private bool AwaitsTest(ClusterAlert alert) => alert.Kind == ProblemCode.PartlyServed && _notServedAt.ContainsKey(alert.Subject);

    /// <summary>An outage is never delayed. It takes younger faults along, and older ones wait for it for at most another hold.</summary>
    private List<Change> Opening(List<Change> changes)
    {
        var leading = changes.FindAll(c => c.Alert.Leads() && c.Seconds == holdSeconds);
        if (leading.Exists(c => c.Overdue > 0))
            return changes.FindAll(c => c.Overdue > 0 || c.Seconds == holdSeconds);
        var wait = leading.Count > 0 ? holdSeconds : 0;
        var due = changes.Where(c => c.Overdue > wait).Select(c => c.Alert.Incident()).ToHashSet(StringComparer.Ordinal);
        return changes.FindAll(c => c.Overdue > wait || GoesAlong(c));

        bool GoesAlong(Change change) => change.Seconds == holdSeconds && !change.Alert.Leads() && due.Contains(change.Alert.Incident());
    }

    /// <summary>The parts of an incident recover one after the other, so their ends wait for each other for at most a hold.</summary>
    private List<Change> Ending(List<Change> changes, IReadOnlyList<ClusterAlert> open)
    {
        var ended = changes.FindAll(c => c.Overdue > 0);
        if (open.Any(AlertRank.Leads))
            return IsOver(ended, changes.Count) ? ended : [];
        var parts = open.ToLookup(AlertRank.Incident, StringComparer.Ordinal);
        return [.. ended.GroupBy(c => c.Alert.Incident(), StringComparer.Ordinal)
            .Where(incident => IsOver([.. incident], parts[incident.Key].Count())).SelectMany(incident => incident)];
    }

    private bool IsOver(List<Change> ended, int parts) => ended.Count == parts || ended.Exists(c => c.Overdue > holdSeconds);

    /// <param name="Seconds">How long it has to last.</param>
    /// <param name="Overdue">How many looks it has lasted beyond that.</param>
    private sealed record Change(ClusterAlert Alert, int Seconds, int Overdue);
}
