using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>A real server in one virtual service.</summary>
internal sealed record ServiceServer(VirtualService Service, RealServer Server)
{
    /// <value>As address:port.</value>
    public string Endpoint => IpvsCompiler.ServerName(Service, Server);

    /// <value>As in <see cref="OutOfService.Drained"/> and in the subject of a drain.</value>
    public string Name => $"{Service.Name}/{Endpoint}";

    public static IEnumerable<ServiceServer> All(ClusterTopology topology) =>
        topology.VirtualServices.SelectMany(service => service.RealServers, (service, server) => new ServiceServer(service, server));

    /// <summary>The real servers that have the node's name or one of its addresses, in every service.</summary>
    public static IReadOnlyList<ServiceServer> On(ClusterTopology topology, string node)
    {
        var nodes = new ServerNodes(topology);
        return [.. All(topology).Where(one => nodes.Of(one.Server) == node)];
    }
}
