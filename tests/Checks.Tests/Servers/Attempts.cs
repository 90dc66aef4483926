using System.Net;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Checks.Protocols;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Checks.Tests.Servers;

internal static class Attempts
{
    /// <summary>One attempt at a server, as a director makes it for a virtual service in front of it.</summary>
    public static Task<CheckOutcome> RunAsync(HealthCheck check, IPEndPoint server, IpvsProtocol protocol = IpvsProtocol.Tcp)
    {
        var service = new VirtualService { Name = "www", Address = "192.0.2.1", Port = 80, Protocol = protocol, Check = check };
        return CheckRunner.RunAsync(new CheckTarget(service, new RealServer { Address = server.Address.ToString(), Port = server.Port }), negotiate: true, TimeProvider.System, CancellationToken.None);
    }
}
