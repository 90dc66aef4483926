using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Outages;

/// <summary>
/// The failovers that a cluster's facts show: with a portal, without one, and of watched software. Their nodes and their order come from
/// the facts alone, so no wrong wall clock disturbs them.
/// </summary>
/// <param name="events">They only name the causes.</param>
public sealed class FailoverList(OutageRecord record, IReadOnlyList<ClusterEvent> events)
{
    /// <summary>The coordinator's order and the end of the start that it asks for are at most this far apart.</summary>
    private const long LongestStartUs = 600_000_000;

    /// <summary>A portal notices within this time that a node no longer reports.</summary>
    private const long LongestSilenceUs = 10_000_000;

    /// <value>For each group, oldest first. Clones do not move, and a start in place by watched software is no failover.</value>
    public IReadOnlyList<RecordedFailover> All => field ??=
    [
        .. from declared in record.Topology.Groups
           where !declared.OnEveryMember
           from outage in record.Of(declared)
           from failover in RecordedFailover.Of(declared, outage)
           where failover.IsMove || !failover.IsWatched
           select failover,
    ];

    /// <value>The outages that the status has shown, and that have ended without a start.</value>
    public IEnumerable<(Group Group, RecordedOutage Outage)> OutagesWithoutStart =>
        from declared in record.Topology.Groups
        let ofServices = IpvsCompiler.ServicesOf(record.Topology, declared).SelectMany(service => record.Of(declared, service))
        from outage in record.Of(declared).Concat(ofServices).Where(one => one.ShownCause is not null).DistinctBy(one => one.FirstOrder)
        where !outage.Lasts && RecordedFailover.Of(declared, outage).Count == 0
        select (declared, outage);

    private List<ClusterEvent> Orders => field ??= [.. events.Where(e => e.Kind == EventKind.OrderGiven).OrderBy(e => e.Order)];

    /// <summary>The list needs the events of this kind, as facts or for its causes.</summary>
    public static bool Reads(string kind) => FactEvent.IsFact(kind) || OwnerLoss.Reads(kind)
        || kind is EventKind.OrderGiven or EventKind.ConditionFailed or EventKind.NodeStoodStill;

    /// <summary>One of <see cref="OutagesWithoutStart"/>. It has no nodes, and its cause is the code of the status's problem.</summary>
    public static FailoverStory Tell(Group group, RecordedOutage outage)
    {
        var cause = outage.ShownCause!;
        return outage.Downtime.AddTo(new FailoverStory
        {
            Id = outage.FirstOrder,
            Group = group.Name,
            Addresses = VipsOf(group),
            Cause = cause.Code,
            ConditionError = cause.Message,
            StartedAt = outage.From,
            Finished = true,
        });
    }

    /// <summary>With its cause, and with its downtime once the outage has ended.</summary>
    public FailoverStory Tell(RecordedFailover failover, long id)
    {
        var story = new FailoverStory
        {
            Id = id,
            Group = failover.Group.Name,
            Addresses = VipsOf(failover.Group),
            From = failover.From,
            To = failover.To,
            Cause = OrderCause.Watched,
            StartedAt = failover.StartedAt,
            Finished = !failover.Outage.Lasts,
        };
        var explained = failover.IsWatched ? story with { ConditionError = WatchedFault(failover) } : WithCause(story, failover);
        return failover.Outage.Lasts ? explained : failover.Outage.Downtime.AddTo(explained);
    }

    /// <summary>
    /// A node whose switch port was silent has started a group, and stopped it again without ever having served. The facts show no
    /// outage, so the clients have stayed with the former holder.
    /// </summary>
    public bool IsFutile(Fact arrival)
    {
        var own = record.FactsOf(arrival.Key.Subject).Where(fact => fact.Key.Node == arrival.Key.Node && fact.IsOwn).ToList();
        var start = own.IndexOf(arrival);
        var port = own.Take(start).LastOrDefault(fact => fact.Key.Part == SignalKey.SwitchPort);
        return port?.Value == SignalValue.Doubtful && own.Skip(start + 1).Any(fact => fact.Key == arrival.Key);
    }

    /// <summary>The coordinator has ordered the start for the very fault that began the outage, so no third node served between.</summary>
    public bool IsOrderedForItsFault(RecordedFailover failover) => OrderedCause(failover) == CauseByFacts(failover);

    private static List<string> VipsOf(Group group) => [.. group.Resources.OfType<IpResource>().Select(vip => vip.Address)];

    private static string CauseByFacts(RecordedFailover failover)
    {
        var first = failover.Facts.FirstOrDefault(fact => fact.Key.Signal != Signal.Served) ?? failover.Facts[0];
        if (failover.Facts.Any(fact => !fact.IsOwn && fact is { Key.Signal: Signal.Holds, Value: not SignalValue.Good }))
            return OrderCause.NodeLost;
        if (first.Key.Part.StartsWith(SignalKey.Condition, StringComparison.Ordinal))
            return OrderCause.Condition;
        if (first.Key.Signal == Signal.Works)
            return OrderCause.ResourceFailed;
        return failover.To == failover.From ? OperationKind.Restart : OrderCause.Stopped;
    }

    private FailoverStory WithCause(FailoverStory story, RecordedFailover failover)
    {
        var caused = story with { Cause = OrderedCause(failover) ?? UnorderedCause(failover) };
        var explained = Standstill.Explain(caused, failover.FirstOrder, events);
        var earlier = events.Where(e => failover.Arrival is null || e.Order <= failover.Arrival.Order).OrderBy(e => e.Order);
        return failover.AddFaultTo(explained.WithCondition(explained.ConditionFailureAmong(earlier)));
    }

    private string UnorderedCause(RecordedFailover failover)
    {
        var shown = CauseByFacts(failover);
        var looksPlanned = shown is OperationKind.Restart or OrderCause.Stopped;
        return looksPlanned && OwnerLoss.Of(failover, events) is { } loss ? loss.Cause : shown;
    }

    /// <summary>Null if no coordinator that answers has named one, or the owner has stopped the group by itself.</summary>
    private string? OrderedCause(RecordedFailover failover)
    {
        if (failover.Arrival is not { } arrival || failover.To == failover.From)
            return null;
        var start = Orders.FindLast(e => e.Order <= arrival.Order && arrival.Order - e.Order < LongestStartUs
            && e.Data.GetValueOrDefault("group") == failover.Group.Name && e.Data.GetValueOrDefault("target") == failover.To);
        var cause = start?.Data.GetValueOrDefault("cause");
        return cause is OrderCause.FirstStart or OrderCause.Stopped or OrderCause.Duplicate ? null : cause;
    }

    /// <summary>What was wrong with the node that the group has left; null: nothing that its agent has seen.</summary>
    private string? WatchedFault(RecordedFailover failover)
    {
        // A silent node's departure is found after its successor's arrival, so it may be among the facts of the next move.
        var departures = record.FactsOf(Subjects.Group(failover.Group.Name))
            .Where(fact => fact is { MovesWatchedVip: true, IsArrival: false } && fact.Key.Node == failover.From).ToList();
        var departure = departures.Find(failover.Facts.Contains)
            ?? departures.Find(fact => fact.Order - failover.Arrival!.Order is >= 0 and < LongestSilenceUs);
        if (departure is null)
            return null;
        if (Standstill.Around(departure.Key.Node, departure.Order, events) is { } standstill)
            return Sentence.Text(standstill.Describe());
        var later = record.FactsOf(departure.Key.Subject).Where(fact => fact.Key == departure.Key && fact.Order >= departure.Order);
        return later.OrderBy(fact => fact.Order).TakeWhile(fact => !fact.IsArrival)
            .Select(fact => fact.Said(FactEvent.Detail)).FirstOrDefault(words => words is not null);
    }
}
