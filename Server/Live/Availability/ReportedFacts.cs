using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>
/// Compares the values that the reports repeat with the facts, and tells what the facts lack. That brackets the moves of watched
/// software by consecutive reports, bounds the silence of a holder, and ends a signal whose last fact was lost.
/// </summary>
internal sealed class ReportedFacts
{
    /// <summary>An observer finds a change at its next look.</summary>
    public static readonly TimeSpan ObserversStaleness = TimeSpan.FromSeconds(1.5);

    /// <summary>An agent reports a change within this time.</summary>
    private static readonly TimeSpan Staleness = TimeSpan.FromMilliseconds(400);

    /// <summary>An agent's own fact follows its report within this time.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>Longer than a signal that has ceased to flap stays in doubt.</summary>
    private static readonly TimeSpan LongestDoubt = TimeSpan.FromSeconds(30);

    /// <summary>The silent holders whose last confirmation has been told.</summary>
    private readonly HashSet<SignalKey> _silent = [];

    /// <summary>For observers: until when a report showed the value that was told, while it shows another or none.</summary>
    private readonly Dictionary<SignalKey, DateTimeOffset> _agreedUntil = [];

    /// <summary>For observers: when the last change was found. A bracket that began before it would hide a short stay.</summary>
    private readonly Dictionary<SignalKey, DateTimeOffset> _changedAt = [];

    private readonly ShortClaims _claims = new();
    private Dictionary<SignalKey, Difference> _differences = [];
    private ClusterView? _previous;
    private DateTimeOffset _lookedAt;
    private (ClusterView View, OutageRecord Record)? _settled;

    public List<StatusFact> Look(ClusterView view, OutageRecord record, DateTimeOffset now)
    {
        List<StatusFact> facts = [];
        if (_settled != (view, record))
        {
            facts.AddRange(Confirmations(view, record));
            _differences = Holders(view, record, now).Concat(StaleFaults(view, record, now))
                .ToDictionary(found => found.Fact.Key, Earliest);
            facts.AddRange(_differences.Values.Where(one => now >= one.DueAt).Select(one => one.Fact));
            facts.AddRange(Claims(view, facts, now));
            _settled = _differences.Count == 0 && facts.Count == 0 ? (view, record) : null;
        }

        _previous = view;
        _lookedAt = now;
        return facts;
    }

    /// <summary>An observer says what the previous software runs only of groups with a VIP.</summary>
    private static bool IsBlindTo(GroupView group, NodeReport report) =>
        report.IsObserving() && !(report.HasWatch() && report.Groups.Any(one => one.Group == group.Name));

    private static TimeSpan StalenessOf(NodeReport report) => report.IsObserving() ? ObserversStaleness : Staleness;

    /// <summary>Null: it is starting or stopping behind an open VIP.</summary>
    private static SignalValue? ValueOf(GroupView group, NodeReport report)
    {
        var vip = group.Addresses.FirstOrDefault();
        var hasVip = vip is not null && report.HeldAddresses().Contains(vip, StringComparer.Ordinal);
        if (group.Owners.Contains(report.Node, StringComparer.Ordinal) && (hasVip || vip is null))
            return SignalValue.Good;
        var isIdle = report.Groups.All(one => one.Group != group.Name || one.State.IsIdle());
        if (hasVip || (vip is null && !isIdle))
            return null;
        return group.Enabled.Disabled ? SignalValue.Off : SignalValue.Bad;
    }

    /// <summary>An observer does not say when the failure of a resource or a condition began.</summary>
    private static TimeSpan Unnoticed(GroupView group, NodeReport report)
    {
        var hasFailed = report.Groups.Any(one => one.Group == group.Name && one.HasFailed());
        var monitors = group.Declared.Resources.Where(one => hasFailed && one is not IpResource).Select(one => one.MonitorIntervalMs);
        var failing = report.Conditions.Where(one => one.Group == group.Name && one.State == ConditionState.Failing);
        var conditions = GroupConditions.Of(group.Declared).Where(one => failing.Any(found => found.Name == one.Name));
        return TimeSpan.FromMilliseconds(monitors.Concat(conditions.Select(one => one.IntervalMs * one.Fall)).DefaultIfEmpty().Max());
    }

    private static IEnumerable<Difference> StaleFaults(ClusterView view, OutageRecord record, DateTimeOffset now) =>
        from signal in record.Present
        where signal is { Key.Signal: Signal.Works, Value: not SignalValue.Good } && !WatchedTableFacts.Tells(signal.Key)
        let subject = Subjects.Parse(signal.Key.Subject)
        from outcome in view.Clients
        where outcome.Subject == subject && outcome.State != ServedState.NotServed && view.OwnerOf(outcome.Seen.Group) == signal.Key.Node
        where !view.ReportOf(signal.Key.Node)!.Conditions.Any(one => one.Group == outcome.Seen.Group && one.State == ConditionState.Failing)
        select new Difference(new(signal.Key, signal.Value, SignalValue.Good, From: null, now), now + LongestDoubt);

    private Difference Earliest(Difference found) =>
        _differences.TryGetValue(found.Fact.Key, out var known) && known.Fact.Value == found.Fact.Value ? known : found;

    private List<StatusFact> Confirmations(ClusterView view, OutageRecord record)
    {
        _silent.RemoveWhere(key => view.IsReporting(key.Node));
        List<StatusFact> facts = [];
        foreach (var (key, _) in record.Present.Where(one => one is { Key.Signal: Signal.Holds, Value: SignalValue.Good }))
        {
            if (LastHeld(view, key) is { } at && _silent.Add(key))
                facts.Add(new(key, SignalValue.Good, SignalValue.Good, at, at));
        }

        return facts;
    }

    /// <summary>Null unless the node is silent, and its last report had the group.</summary>
    private static DateTimeOffset? LastHeld(ClusterView view, SignalKey key)
    {
        var node = view.Status.Nodes.FirstOrDefault(one => one.Name == key.Node && !view.IsReporting(one.Name));
        var report = node?.Report?.WithWatchedGroups();
        return report?.Runs(Subjects.Parse(key.Subject).Name) == true ? node!.ReportedAt - StalenessOf(report) : null;
    }

    /// <summary>The next look finds the end of what these facts say, and dates it from now.</summary>
    private List<StatusFact> Claims(ClusterView view, List<StatusFact> found, DateTimeOffset now)
    {
        var facts = _previous is null ? [] : _claims.Look(view, _previous, found, since: _lookedAt - ObserversStaleness, now);
        foreach (var fact in facts)
        {
            _changedAt[fact.Key] = now;
            _agreedUntil[fact.Key] = now;
        }

        return facts;
    }

    private IEnumerable<Difference> Holders(ClusterView view, OutageRecord record, DateTimeOffset now)
    {
        var known = record.Present.Where(one => one.Key.Signal == Signal.Holds).ToLookup(one => one.Key.Subject, StringComparer.Ordinal);
        foreach (var group in view.Groups.Where(one => !one.Declared.OnEveryMember || one.Addresses.Any()))
        {
            var subject = Subjects.Group(group.Name);
            foreach (var node in Involved(group).Union(known[subject].Select(one => one.Key.Node), StringComparer.Ordinal))
            {
                var key = new SignalKey(Signal.Holds, node, subject);
                var told = record.Present.GetValueOrDefault(key, key.Usual);
                var report = view.ReportOf(node);
                var found = report is null ? OfSilence(view, group, key, told, now) : OfReport(group, report, key, told, now);
                if (found is not null)
                    yield return known.Contains(subject) ? found : AsFirst(found);
            }
        }
    }

    private static IEnumerable<string> Involved(GroupView group) =>
        group.Reports.Where(one => !one.Report.State.IsIdle()).Select(one => one.Node);

    /// <summary>Without any fact of the group, its holder has had it for as long as facts go back.</summary>
    private static Difference AsFirst(Difference found) =>
        found with { Fact = found.Fact with { Former = found.Fact.Value, From = found.Fact.To } };

    private Difference? OfReport(GroupView group, NodeReport report, SignalKey key, SignalValue told, DateTimeOffset now)
    {
        var value = IsBlindTo(group, report) ? told : ValueOf(group, report);
        if (value == told)
        {
            _agreedUntil.Remove(key);
            return null;
        }

        if (!report.IsObserving())
            return value is null ? null : new(new(key, told, value.Value, From: null, now), now + Patience);
        if (HasShown(group.Name, key.Node, told))
            _agreedUntil[key] = _lookedAt - ObserversStaleness - (told == SignalValue.Good ? Unnoticed(group, report) : TimeSpan.Zero);
        if (value is null)
            return null;
        DateTimeOffset? from = _agreedUntil.Remove(key, out var until) ? until : null;
        if (_changedAt.TryGetValue(key, out var changedAt) && from < changedAt)
            from = changedAt;
        _changedAt[key] = now;
        return new(new(key, told, value.Value, from, now) { IsWatched = true }, now);
    }

    private bool HasShown(string group, string node, SignalValue value) =>
        _previous?.Group(group) is { } before && _previous.ReportOf(node) is { } report && ValueOf(before, report) == value;

    private static Difference? OfSilence(ClusterView view, GroupView group, SignalKey key, SignalValue told, DateTimeOffset now)
    {
        if (told is not (SignalValue.Good or SignalValue.Doubtful) || group.Declared.OnEveryMember || group.Owners.Count == 0)
            return null;
        var waits = !view.ReportOf(group.Owners[0])!.IsObserving();
        var from = told == SignalValue.Good ? LastHeld(view, key) : null;
        return new(new(key, told, SignalValue.Bad, from, now) { IsWatched = !waits }, waits ? now + Patience : now);
    }

    private sealed record Difference(StatusFact Fact, DateTimeOffset DueAt);
}
