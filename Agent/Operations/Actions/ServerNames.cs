using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Lets a request name a real server as the dashboard shows it: by its name, its node or its address.</summary>
internal static class ServerNames
{
    /// <summary>With the server as ADDRESS:PORT; unchanged unless exactly one fits.</summary>
    public static OperationRequest Resolve(OperationRequest request, ClusterTopology topology)
    {
        if (request.RealServer is not { } given
            || topology.VirtualServices.FirstOrDefault(s => s.Name == request.Service) is not { } service)
            return request;
        var fitting = service.RealServers.Where(server =>
            given == IpvsCompiler.ServerName(service, server) || given == server.Address || given == Alias(server, topology));
        return fitting.ToList() is [var only] ? request with { RealServer = IpvsCompiler.ServerName(service, only) } : request;
    }

    public static IEnumerable<string> Of(VirtualService service, ClusterTopology topology) => service.RealServers
        .Select(server => IpvsCompiler.ServerName(service, server) + (Alias(server, topology) is { } alias ? $" ({alias})" : ""));

    private static string? Alias(RealServer server, ClusterTopology topology) =>
        server.Name ?? topology.Nodes.FirstOrDefault(node => node.Addresses.Any(own => own.Address == server.Address))?.Name;
}
