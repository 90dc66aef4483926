using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Readiness;

/// <summary>Finds the virtual services whose working real servers are all on one node of the cluster.</summary>
internal static class LastServers
{
    public static IEnumerable<(string Node, string Service)> Of(ClusterStatus status, ClusterTopology topology)
    {
        if (topology.VirtualServices.Count == 0)
            yield break;
        var nodes = new ServerNodes(topology);
        var view = ClusterView.Of(status);
        var holders = IpvsCompiler.Holders(topology);
        foreach (var service in topology.VirtualServices)
        {
            var group = service.Group ?? holders.GetValueOrDefault(service.Name)?.Name;
            if (topology.Groups.Any(one => one.Name == group && one.Disabled))
                continue;
            var hosts = view.HealthOf(service.Name).Taking(service).Select(nodes.Of);
            if (hosts.FirstOrDefault() is { } node && hosts.All(other => other == node))
                yield return (node, service.Name);
        }
    }
}
