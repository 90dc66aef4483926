using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>
/// Finds out which of a cluster's stored outages have to be written or deleted. Late facts rewrite an outage. Facts that have only left
/// the memory do not.
/// </summary>
internal sealed class OutageChanges(UnsavedSpans unsaved)
{
    /// <summary>The events that explain an outage, such as the report of a pause, arrive within this time of its facts.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(30);

    private Dictionary<(string Subject, long Order), Written> _written = [];
    private ClusterHistory? _history;
    private HashSet<long> _knownFacts = [];

    /// <summary>The first look finds all outages of the history, of which an earlier process has stored most.</summary>
    public void Look(ClusterHistory history, Func<ClusterStatus> status, DateTimeOffset now)
    {
        if (ReferenceEquals(history, _history) && !_written.Values.Any(one => IsDue(one, now)))
            return;
        var spans = new Lazy<OutageSpans>(() => new(history, status()));
        var found = OutageSpans.All(history.Record).DistinctBy(shared => shared.Key).ToDictionary(shared => shared.Key);
        var hasNewFacts = history.Facts.Events.Any(e => !_knownFacts.Contains(e.Id));
        foreach (var gone in _written.Where(one => !found.ContainsKey(one.Key)).Select(one => one.Value))
        {
            if (hasNewFacts && IsRefuted(gone.Shared, history))
                unsaved.Delete(gone.Spans);
        }

        _written = found.ToDictionary(one => one.Key, one => Follow(one.Value, spans, now));
        _history = history;
        _knownFacts = [.. history.Facts.Events.Select(e => e.Id)];
    }

    private static bool IsDue(Written written, DateTimeOffset now) =>
        written.Spans is [{ IsOpen: true } span, ..] && WatchedTime.IsDue(span, now);

    /// <summary>New facts have made it disappear, and not the loss of its own, of its holder's or of its group.</summary>
    private static bool IsRefuted(SharedOutage gone, ClusterHistory history)
    {
        var isHeld = history.Facts.Events is [var oldest, ..] && gone.Outage.FirstOrder >= oldest.Order;
        var knowsHolder = history.Record.FactsOf(Subjects.Group(gone.Group.Name)).Any(fact => fact.Key.Signal == Signal.Holds);
        var isDeclared = history.Record.Topology.Groups.Any(group => group.Name == gone.Group.Name);
        return isHeld && knowsHolder && isDeclared;
    }

    private Written Follow(SharedOutage shared, Lazy<OutageSpans> spans, DateTimeOffset now)
    {
        if (_history is null)
            return new(shared, unsaved.Complete(spans.Value.Of(shared)), SettlesAt: now);
        var known = _written.GetValueOrDefault(shared.Key);
        var hasNewFact = shared.Outage.Events.Any(e => !_knownFacts.Contains(e.Id));
        if (hasNewFact || (known is not null && known.Shared.Outage.Downtime != shared.Outage.Downtime))
            return new(shared, unsaved.Save(spans.Value.Of(shared)), now + Settling);
        if (known is null)
            return new(shared, unsaved.Complete(spans.Value.Of(shared)), SettlesAt: now);
        var isOpen = known.Spans is [{ IsOpen: true }, ..];
        return isOpen || now < known.SettlesAt ? known with { Shared = shared, Spans = unsaved.Save(spans.Value.Of(shared)) } : known;
    }

    /// <param name="SettlesAt">Until then it is written again with each new event.</param>
    private sealed record Written(SharedOutage Shared, List<AvailabilitySpan> Spans, DateTimeOffset SettlesAt);
}
