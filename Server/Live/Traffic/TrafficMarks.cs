using System.Globalization;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Traffic;

/// <summary>Finds the failovers of a service's group and the cluster's revisions in a range: the newest 200 of each.</summary>
public sealed class TrafficMarks(TrafficStore store, RevisionStore revisions)
{
    private const int Most = 200;

    /// <summary>The group that the service names, or else the one that holds its address.</summary>
    internal static Group? GroupOf(ClusterTopology topology, VirtualService service) => topology.Groups.FirstOrDefault(g =>
        service.Group is null ? g.Resources.OfType<IpResource>().Any(ip => ip.Address == service.Address) : g.Name == service.Group);

    public async Task<IReadOnlyList<TrafficMark>> OfAsync(
        ClusterHead cluster, VirtualService service, TimeRange range, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        ArgumentNullException.ThrowIfNull(range);
        var marks = (await revisions.ListAsync(cluster.Id, before: null, Most, cancellationToken))
            .Select(r => new TrafficMark(r.At, TrafficMark.Revision, r.Number.ToString(CultureInfo.InvariantCulture))).ToList();
        if (GroupOf(cluster.Topology, service) is { } group)
        {
            var starts = await store.StartsAsync(cluster.Id, group.Name, range.To, Most, cancellationToken);
            foreach (var (i, (at, node)) in starts.Index())
            {
                var moved = !group.OnEveryMember && i + 1 < starts.Count && starts[i + 1].Node != node;
                marks.Add(new(at, moved ? TrafficMark.Failover : TrafficMark.Start, node));
            }
        }

        return [.. marks.Where(m => m.At >= range.From && m.At <= range.To).OrderBy(m => m.At)];
    }
}
