using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>A real server that gets a service's clients from this revision on, or gets them by another forwarding method.</summary>
internal sealed record NewServer(string Service, string Server)
{
    public static IEnumerable<NewServer> Of(TopologyDelta delta) => (
        from service in delta.Services()
        let known = delta.Before.VirtualServices.Where(old => IpvsCompiler.Key(old) == IpvsCompiler.Key(service))
            .SelectMany(ServerHealth.Candidates, (old, server) => (IpvsCompiler.ServerName(old, server), server.Forwarding)).ToHashSet()
        from server in ServerHealth.Candidates(service)
        let name = IpvsCompiler.ServerName(service, server)
        where !known.Contains((name, server.Forwarding))
        select new NewServer(service.Name, name)).Take(DraftServer.Most);
}
