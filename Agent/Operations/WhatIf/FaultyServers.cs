using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <summary>What a plan must know about the real servers of one service that pass their health check, but serve no client.</summary>
internal sealed class FaultyServers(ClusterView view, VirtualService service)
{
    /// <summary>Some server answers its clients now, but the clients of all that remain stall.</summary>
    /// <param name="remaining">The servers that take connections after the change. A new forwarding method may repair one.</param>
    public bool OnlyStalledRemain(IEnumerable<RealServer> remaining)
    {
        var endpoints = StalledEndpoints();
        if (endpoints.Count == 0)
            return false;
        var taking = view.HealthOf(service.Name).Taking(service).ToList();
        var stalled = taking.Where(server => endpoints.Contains(NameOf(server))).Select(WayTo).ToList();
        return stalled.Count < taking.Count && remaining.Select(WayTo).All(stalled.Contains);
    }

    /// <summary>The servers that fail the self-test of the owner, and that the next director cannot test before it has the VIP.</summary>
    public List<string> UnknownTo(string next, string owner, VirtualService afterwards)
    {
        var failed = view.ChecksOf(service.Name).Where(found => found.Node == owner && found.Check.FailsSelfTest == true);
        var taking = view.HealthOn(next, service.Name).Taking(afterwards).Select(NameOf);
        return [.. failed.Select(found => found.Check.RealServer).Intersect(taking, StringComparer.Ordinal)];
    }

    private HashSet<string> StalledEndpoints() => view.Reports.SelectMany(report => report.Traffic ?? [])
        .Where(traffic => traffic.Stalls && IsOfService(traffic))
        .Select(traffic => traffic.RealServer).OfType<string>().ToHashSet(StringComparer.Ordinal);

    private bool IsOfService(TrafficReport traffic) => service is { Protocol: IpvsProtocol.Tcp, Address: { } vip }
        && traffic.Port == service.Port && IPAddress.TryParse(traffic.Address, out var seen) && seen.Equals(IPAddress.Parse(vip));

    private (string Endpoint, ForwardingMethod Forwarding) WayTo(RealServer server) => (NameOf(server), server.Forwarding);

    private string NameOf(RealServer server) => IpvsCompiler.ServerName(service, server);
}
