using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Outages;

/// <summary>A start of a group in one of its outages. An outage that still waits for the first start is one too.</summary>
/// <param name="From">The node that had the group before; null: not known.</param>
/// <param name="Facts">Those of the outage since the previous start, oldest first. The last start also gets all that follow it.</param>
/// <param name="Arrival">The fact that the group has started; null: it has not yet.</param>
public sealed record RecordedFailover(Group Group, RecordedOutage Outage, string? From, IReadOnlyList<Fact> Facts, Fact? Arrival)
{
    public string? To => Arrival?.Key.Node;

    /// <value>The group has started on another node than before.</value>
    public bool IsMove => From is not null && To is not null && From != To;

    /// <value>Other software has started the group.</value>
    public bool IsWatched => Arrival?.IsWatched == true;

    /// <value>The <see cref="NodeEvent.Order"/> of its oldest fact.</value>
    public long FirstOrder => Facts.Min(fact => fact.Order);

    public DateTimeOffset StartedAt => Facts[0] == Outage.Facts[0] ? Outage.From : Facts[0].Source?.At ?? Outage.From;

    /// <summary>Says which resource has failed and how, if that is the story's cause.</summary>
    public FailoverStory AddFaultTo(FailoverStory story)
    {
        var failures = Facts.Where(fact => fact.Value == SignalValue.Bad && fact.Key.Node == From);
        var words = failures.Where(fact => fact.Key is { Signal: Signal.Holds } or { Signal: Signal.Works, Part: SignalKey.Resources })
            .Select(fact => fact.Said(FactEvent.Detail)).OfType<string>();
        return story.Cause == OrderCause.ResourceFailed ? story with { ConditionError = words.FirstOrDefault() } : story;
    }

    /// <summary>Oldest first. There is none if the outage has ended without a start, as when a condition recovers.</summary>
    public static List<RecordedFailover> Of(Group group, RecordedOutage outage)
    {
        List<RecordedFailover> failovers = [];
        List<Fact> since = [];
        var holder = outage.FormerHolder;
        foreach (var fact in outage.Facts)
        {
            since.Add(fact);
            if (!fact.IsArrival || IsLastSignOfService(fact, outage) || (failovers.Count > 0 && IsRepeated(fact, holder, since)))
                continue;
            failovers.Add(new(group, outage, holder, since, fact));
            holder = fact.Key.Node;
            since = [];
        }

        if (failovers is [.., var last])
            failovers[^1] = last with { Facts = [.. last.Facts, .. since] };
        else if (outage.Lasts && since.Count > 0)
            failovers.Add(new(group, outage, holder, since, Arrival: null));
        return failovers;
    }

    /// <summary>An outage begins with a holder's start if nothing later is known of it. That start has ended an earlier outage.</summary>
    private static bool IsLastSignOfService(Fact arrival, RecordedOutage outage) =>
        arrival == outage.Facts.First(fact => fact.Key.Signal != Signal.Served) && arrival.Key.Node == outage.FormerHolder;

    /// <summary>A portal tells a start whose fact is overdue, and that fact may still follow.</summary>
    private static bool IsRepeated(Fact arrival, string? holder, List<Fact> since) =>
        arrival.Key.Node == holder && !since.Exists(fact => fact.Key == arrival.Key && fact.Value != SignalValue.Good);
}
