using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Lets a request name a real server as the dashboard shows it: by its name, its node or its address.</summary>
internal static class ServerNames
{
    /// <summary>With the server as ADDRESS:PORT, if exactly one fits. The only virtual service need not be named.</summary>
    public static OperationRequest Resolve(OperationRequest request, ClusterTopology topology)
    {
        var isForService = request.Kind is OperationKind.Drain or OperationKind.Undrain or OperationKind.RunCheck or OperationKind.SelfTest;
        if (isForService && topology.VirtualServices is [var sole])
            request = InService(request, sole, topology);
        if (request.RealServer is not { } given
            || topology.VirtualServices.FirstOrDefault(s => s.Name == request.Service) is not { } service)
            return request;
        var fitting = Called(given, service, topology).ToList();
        return fitting is [var only] ? request with { RealServer = IpvsCompiler.ServerName(service, only) } : request;
    }

    public static IEnumerable<string> Of(VirtualService service, ClusterTopology topology) => service.RealServers
        .Select(server => IpvsCompiler.ServerName(service, server) + (Alias(server, topology) is { } alias ? $" ({alias})" : ""));

    /// <summary>In "run-check web3", the command line cannot know that its one argument is a server.</summary>
    private static OperationRequest InService(OperationRequest request, VirtualService sole, ClusterTopology topology)
    {
        if (request.Service is not { } named)
            return request with { Service = sole.Name };
        var isServer = request.RealServer is null && named != sole.Name && Called(named, sole, topology).Any();
        return isServer ? request with { Service = sole.Name, RealServer = named } : request;
    }

    private static IEnumerable<RealServer> Called(string given, VirtualService service, ClusterTopology topology) => service.RealServers
        .Where(server => given == IpvsCompiler.ServerName(service, server) || given == server.Address || given == Alias(server, topology));

    private static string? Alias(RealServer server, ClusterTopology topology) =>
        server.Name ?? topology.Nodes.FirstOrDefault(node => node.Addresses.Any(own => own.Address == server.Address))?.Name;
}
