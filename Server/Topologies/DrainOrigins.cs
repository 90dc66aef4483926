using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Topologies;

/// <summary>Finds who drained a real server. An action and an edit both make a revision, which has the user and the reason.</summary>
public sealed class DrainOrigins(RevisionStore revisions)
{
    private const int MostRevisions = 200;

    /// <summary>In all revisions that one call reads, so that a large topology is followed back less far.</summary>
    private const int MostServers = 50_000;

    /// <summary>The revision that began each drain of a service, by address:port. One that began too long ago is left out.</summary>
    public async Task<IReadOnlyDictionary<string, RevisionInfo>> OfAsync(
        ClusterHead cluster, string service, CancellationToken cancellationToken)
    {
        var origins = new Dictionary<string, RevisionInfo>(StringComparer.Ordinal);
        var unexplained = DrainedIn(cluster.Topology, service);
        var size = cluster.Topology.VirtualServices.Sum(one => one.RealServers.Count) + 1;
        var depth = Math.Clamp(MostServers / size, 2, MostRevisions);
        foreach (var revision in await revisions.ListAsync(cluster.Id, cluster.Revision.Number + 1, depth, cancellationToken))
        {
            if (unexplained.Count == 0)
                break;
            var before = await revisions.PredecessorAsync(cluster.Id, revision.Number, cancellationToken);
            if (before is null && revision.Number > 1)
                break; // a recovery has left a gap
            var drainedBefore = before is null ? [with(StringComparer.Ordinal)] : DrainedIn(before, service);
            foreach (var server in unexplained.Except(drainedBefore, StringComparer.Ordinal))
                origins[server] = revision;
            unexplained.IntersectWith(drainedBefore);
        }

        return origins;
    }

    private static HashSet<string> DrainedIn(ClusterTopology topology, string name) => topology.VirtualServices
        .Where(service => service.Name == name)
        .SelectMany(service => service.RealServers.Where(server => server.Drain), IpvsCompiler.ServerName)
        .ToHashSet(StringComparer.Ordinal);
}
