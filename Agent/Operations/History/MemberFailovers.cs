using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.History;

/// <summary>The failovers of a cluster without a portal, from its members' facts: with cause and downtime, but no timeline.</summary>
internal static class MemberFailovers
{
    private const int Most = 20;

    /// <summary>The coordinator's order and the end of the start that it asks for are at most this far apart.</summary>
    private const long LongestStartUs = 600_000_000;

    /// <summary>The latest ones, newest first.</summary>
    /// <param name="events">Facts, and the events that name the causes. Each node's are complete from its oldest event on.</param>
    public static List<FailoverStory> Of(IReadOnlyList<ClusterEvent> events, ClusterTopology topology) =>
        [.. WithArrivals(events, topology).Select(move => move.Story).OrderByDescending(story => story.StartedAt).Take(Most)];

    /// <summary>All of them, each with the fact that its group has started, if it has.</summary>
    public static IEnumerable<(FailoverStory Story, Fact? Arrival)> WithArrivals(
        IReadOnlyList<ClusterEvent> events, ClusterTopology topology)
    {
        var record = new OutageRecord(events, topology);
        var orders = events.Where(e => e.Kind == EventKind.OrderGiven).OrderBy(e => e.Order).ToList();
        var oldest = events.GroupBy(e => e.Node, StringComparer.Ordinal).Select(ofNode => ofNode.MinBy(e => e.Order)!).ToList();
        return from declared in topology.Groups
               where !declared.OnEveryMember
               from outage in record.Of(declared)
               where IsOneMove(declared, outage, orders) || !MayHideOwner(topology, declared, outage, oldest)
               let story = Tell(declared, outage, orders, events)
               where story is not null
               select (story, outage.Facts.LastOrDefault(fact => fact.IsArrival));
    }

    /// <param name="answers">By node.</param>
    public static List<ClusterEvent> EventsOf(string cluster, Dictionary<string, IReadOnlyList<NodeEvent>> answers) =>
    [
        .. from answer in answers
           from e in answer.Value
           select new ClusterEvent(e.Order, cluster, answer.Key, e.Order, e.At, e.Kind, e.Severity, e.Data),
    ];

    /// <summary>The coordinator has ordered the start for the very fault that began the outage, so no third node served between.</summary>
    private static bool IsOneMove(Group group, RecordedOutage outage, List<ClusterEvent> orders) =>
        OrderedCause(group, outage, outage.Facts.LastOrDefault(fact => fact.IsArrival), orders) == CauseByFacts(outage);

    /// <summary>A node whose facts are missing may have served during a long gap in those of the others.</summary>
    /// <param name="oldest">The oldest event of each node.</param>
    private static bool MayHideOwner(ClusterTopology topology, Group group, RecordedOutage outage, List<ClusterEvent> oldest)
    {
        if (!outage.Lasts && outage.Downtime.Ms <= topology.Timing.DeadtimeMs)
            return false;
        var candidates = topology.Nodes.Select(node => node.Name).Where(node => ClusterJudge.MayRun(topology, group, node));
        var recorded = oldest.Where(e => e.Order <= outage.FirstOrder).Select(e => e.Node);
        var involved = outage.Facts.Select(fact => fact.Key.Node);
        return candidates.Except(recorded.Concat(involved), StringComparer.Ordinal).Any();
    }

    /// <summary>Null if the outage has ended without a start, as when a condition recovers.</summary>
    private static FailoverStory? Tell(Group group, RecordedOutage outage, List<ClusterEvent> orders, IReadOnlyList<ClusterEvent> events)
    {
        var arrival = outage.Facts.LastOrDefault(fact => fact.IsArrival);
        if (arrival is null && !outage.Lasts)
            return null;
        var cause = OrderedCause(group, outage, arrival, orders) ?? CauseByFacts(outage);
        var story = Standstill.Explain(outage.AsFailover(group, outage.FirstOrder, arrival?.Key.Node, cause), outage.FirstOrder, events);
        var earlier = events.Where(e => arrival is null || e.Order <= arrival.Order).OrderBy(e => e.Order);
        return story.WithCondition(story.ConditionFailureAmong(earlier));
    }

    /// <summary>Null if no coordinator that answers has named one, or the owner has stopped the group by itself.</summary>
    private static string? OrderedCause(Group group, RecordedOutage outage, Fact? arrival, List<ClusterEvent> orders)
    {
        if (arrival is null || arrival.Key.Node == outage.FormerHolder)
            return null;
        var start = orders.FindLast(e => e.Order <= arrival.Order && arrival.Order - e.Order < LongestStartUs
            && Said(e, "group") == group.Name && Said(e, "target") == arrival.Key.Node);
        var cause = start is null ? null : Said(start, "cause");
        return cause is OrderCause.FirstStart or OrderCause.Stopped or OrderCause.Duplicate ? null : cause;
    }

    private static string CauseByFacts(RecordedOutage outage)
    {
        var first = outage.Facts[0];
        if (outage.Facts.Any(fact => fact.Source?.Node != fact.Key.Node && fact.Value != SignalValue.Good))
            return OrderCause.NodeLost;
        if (first.Key.Part.StartsWith(SignalKey.Condition, StringComparison.Ordinal))
            return OrderCause.Condition;
        if (first.Key.Signal == Signal.Works)
            return OrderCause.ResourceFailed;
        var isInPlace = outage.Facts.LastOrDefault(fact => fact.IsArrival)?.Key.Node == outage.FormerHolder;
        return isInPlace ? OperationKind.Restart : OrderCause.Stopped;
    }

    private static string? Said(ClusterEvent e, string name) => e.Data.GetValueOrDefault(name);
}
