using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.History;

/// <summary>The <see cref="FailoverList"/> of a cluster without a portal, as far as the members that answer can vouch for it.</summary>
internal static class MemberFailovers
{
    private const int Most = 20;

    /// <summary>The latest ones, newest first. Nodes have no list of incidents, so it includes the outages without a start.</summary>
    /// <param name="events">Facts, and the events that name the causes. Each node's are complete from its oldest event on.</param>
    public static List<FailoverStory> Of(IReadOnlyList<ClusterEvent> events, ClusterTopology topology)
    {
        var list = new FailoverList(new(events, topology), events);
        var oldest = OldestOfEachNode(events);
        var outages = from one in list.OutagesWithoutStart
                      where !MayHideOwner(topology, one.Group, one.Outage, oldest)
                      select FailoverList.Tell(one.Group, one.Outage);
        var moves = WithArrivals(list, events, topology).Select(move => move.Story);
        return [.. moves.Concat(outages).OrderByDescending(story => story.StartedAt).Take(Most)];
    }

    /// <summary>All of them, each with the fact that its group has started, if it has.</summary>
    public static IEnumerable<(FailoverStory Story, Fact? Arrival, bool WasHeld)> WithArrivals(
        IReadOnlyList<ClusterEvent> events, ClusterTopology topology) =>
        WithArrivals(new(new(events, topology), events), events, topology);

    /// <param name="answers">By node.</param>
    public static List<ClusterEvent> EventsOf(string cluster, Dictionary<string, IReadOnlyList<NodeEvent>> answers) =>
    [
        .. from answer in answers
           from e in answer.Value
           select new ClusterEvent(e.Order, cluster, answer.Key, e.Order, e.At, e.Kind, e.Severity, e.Data),
    ];

    private static IEnumerable<(FailoverStory Story, Fact? Arrival, bool WasHeld)> WithArrivals(
        FailoverList list, IReadOnlyList<ClusterEvent> events, ClusterTopology topology)
    {
        var oldest = OldestOfEachNode(events);
        return from failover in list.All
               where list.IsOrderedForItsFault(failover) || !MayHideOwner(topology, failover.Group, failover.Outage, oldest)
               let wasHeld = OwnerLoss.Of(failover, events) is { WasHeld: true }
               select (list.Tell(failover, failover.FirstOrder), failover.Arrival, wasHeld);
    }

    private static List<ClusterEvent> OldestOfEachNode(IReadOnlyList<ClusterEvent> events) =>
        [.. events.GroupBy(e => e.Node, StringComparer.Ordinal).Select(ofNode => ofNode.MinBy(e => e.Order)!)];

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
}
