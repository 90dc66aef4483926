using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>The failovers of watched software. It sends no events, so they come from the record, and have no timeline.</summary>
/// <param name="facts">The events of the record.</param>
internal sealed class WatchedMoves(OutageRecord record, IReadOnlyList<ClusterEvent> facts)
{
    /// <summary>The particular that marks a fact as told of watched software.</summary>
    public const string Mark = "watched";

    private IEnumerable<(Group Group, RecordedOutage Outage)> Outages => !facts.Any(fact => fact.Data.ContainsKey(Mark)) ? []
        : record.Topology.Groups.Where(group => !group.OnEveryMember).SelectMany(record.Of, (group, outage) => (group, outage));

    /// <summary>A VIP has come to a watched node, or has left it.</summary>
    public static bool IsChange(Fact fact) => fact.Key.Signal == Signal.Holds && fact.Former != fact.Value && fact.Said(Mark) is not null;

    /// <summary>Null unless the outage has ended with such a failover.</summary>
    public static long? IdOf(RecordedOutage outage) => outage.Lasts ? null : ArrivalOf(outage)?.Source?.Id;

    public IEnumerable<FailoverStory> All() =>
        Outages.Where(one => !one.Outage.Lasts).Select(one => Tell(one.Group, one.Outage)).OfType<FailoverStory>();

    /// <summary>A move is known from the later of its departure and its arrival, so only that fact tells it.</summary>
    public IEnumerable<EndedMove> EndedBy(IReadOnlySet<long> factIds) => EndedMove.InTurn(
        from one in Outages
        where one.Outage.Facts.Where(IsChange).Max(fact => fact.Source?.Id) is { } last && factIds.Contains(last)
        let story = Tell(one.Group, one.Outage)
        where story is not null
        select new EndedMove(story.Id, story));

    /// <summary>What was wrong with the node that the group has left; null: nothing that its agent has seen.</summary>
    public string? CauseOf(RecordedOutage outage)
    {
        if (outage.Facts.FirstOrDefault(fact => IsChange(fact) && !fact.IsArrival) is not { } departure)
            return null;
        var later = record.FactsOf(departure.Key.Subject).Where(fact => fact.Key == departure.Key && fact.Order >= departure.Order);
        return later.OrderBy(fact => fact.Order).TakeWhile(fact => !fact.IsArrival)
            .Select(fact => fact.Said(FactEvent.Detail)).FirstOrDefault(words => words is not null);
    }

    private static Fact? ArrivalOf(RecordedOutage outage)
    {
        if (outage.FormerHolder is null)
            return null;
        var arrival = outage.Facts.LastOrDefault(fact => fact.IsArrival);
        return arrival?.Said(Mark) is not null && arrival.Key.Node != outage.FormerHolder ? arrival : null;
    }

    private FailoverStory? Tell(Group group, RecordedOutage outage)
    {
        if (ArrivalOf(outage) is not { Source: { } told } arrival)
            return null;
        return outage.AsFailover(group, told.Id, arrival.Key.Node, OrderCause.Watched) with { ConditionError = CauseOf(outage) };
    }
}
