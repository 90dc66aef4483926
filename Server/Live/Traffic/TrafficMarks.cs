using System.Globalization;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>Finds the failovers of a service's group and the cluster's revisions in a range: the newest 200 of each.</summary>
public sealed class TrafficMarks(TrafficStore store, RevisionStore revisions)
{
    private const int Most = 200;

    /// <summary>The orders to stop and to start, and the start.</summary>
    private const int StepsOfMove = 3;

    /// <summary>The group that the service names, or else the one that holds its address.</summary>
    internal static Group? GroupOf(ClusterTopology topology, VirtualService service) => topology.Groups.FirstOrDefault(g =>
        service.Group is null ? g.Resources.OfType<IpResource>().Any(ip => ip.Address == service.Address) : g.Name == service.Group);

    public async Task<IReadOnlyList<TrafficMark>> OfAsync(
        ClusterHead cluster, VirtualService service, TimeRange range, CancellationToken cancellationToken)
    {
        var marks = (await revisions.ListAsync(cluster.Id, before: null, Most, cancellationToken))
            .Select(r => new TrafficMark(r.At, TrafficMark.Revision, r.Number.ToString(CultureInfo.InvariantCulture))).ToList();
        if (GroupOf(cluster.Topology, service) is { } group)
        {
            var steps = await store.StepsAsync(cluster.Id, group.Name, range.To, Most * StepsOfMove, cancellationToken);
            marks.AddRange(Starts(group, steps.Reverse()).TakeLast(Most));
        }

        return [.. marks.Where(m => m.At >= range.From && m.At <= range.To).OrderBy(m => m.At)];
    }

    /// <summary>A start on another node is a failover, unless its order shows that it was planned.</summary>
    private static IEnumerable<TrafficMark> Starts(Group group, IEnumerable<GroupStep> oldestFirst)
    {
        string? owner = null;
        var isPlanned = false;
        foreach (var step in oldestFirst)
        {
            if (step.Cause.Length > 0)
                isPlanned = !MoveView.IsFault(step.Cause);
            if (step.Kind != EventKind.GroupStarted)
                continue;
            var hasMoved = !group.OnEveryMember && owner is not null && owner != step.Node;
            yield return new(step.At, hasMoved && !isPlanned ? TrafficMark.Failover : TrafficMark.Start, step.Node);
            owner = step.Node;
            isPlanned = false;
        }
    }
}
