using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>The failovers of watched software. It sends no events, so they come from the record, and have no timeline.</summary>
internal static class WatchedMoves
{
    /// <summary>The particular that marks a fact as told of watched software.</summary>
    public const string Mark = "watched";

    public static IEnumerable<FailoverStory> Of(OutageRecord record, IReadOnlyList<ClusterEvent> facts)
    {
        if (!facts.Any(fact => fact.Data.ContainsKey(Mark)))
            return [];
        var movable = record.Topology.Groups.Where(group => !group.OnEveryMember);
        return movable.SelectMany(record.Of, Tell).OfType<FailoverStory>();
    }

    /// <summary>Null unless the outage has ended with such a failover.</summary>
    public static long? IdOf(RecordedOutage outage) => ArrivalOf(outage)?.Source?.Id;

    private static Fact? ArrivalOf(RecordedOutage outage)
    {
        if (outage.Lasts || outage.FormerHolder is null)
            return null;
        var arrival = outage.Facts.LastOrDefault(fact => fact.IsArrival);
        return arrival?.Said(Mark) is not null && arrival.Key.Node != outage.FormerHolder ? arrival : null;
    }

    private static FailoverStory? Tell(Group group, RecordedOutage outage)
    {
        if (ArrivalOf(outage) is not { Source: { } told } arrival)
            return null;
        return outage.AsFailover(group, told.Id, arrival.Key.Node, OrderCause.Watched);
    }
}
