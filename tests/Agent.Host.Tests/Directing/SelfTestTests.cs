using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Demo;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Ipvs;
using ClusterPortal.Agent.Linux.Memory;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>What the self-test says of the clients. The lab tests it with the kernel's own table.</summary>
public sealed class SelfTestTests
{
    private const string Vip = "192.0.2.100";

    [Theory]
    [InlineData(false, "No client has completed a connection lately")]
    [InlineData(true, "The demo's forwarder lists no connections")]
    public void Only_a_table_that_lists_connections_shows_that_there_were_none(bool isForwarder, string finding)
    {
        var link = new Link(2, "eth0", PhysicalAddress.Parse("020000000001"), true, true, false);
        using var kernel = new MemoryKernel(TimeProvider.System, link);
        kernel.Addresses.Set(new InterfaceAddress("eth0", IPAddress.Parse(Vip), 24), lifetime: null);
        Resource[] resources = [new IpResource { Name = "vip", Address = Vip }, new DirectorResource { Name = "table" }];
        var services = new DeclaredServices(new ClusterTopology
        {
            Name = "lab",
            Groups = [new() { Name = "web", Resources = resources }],
            VirtualServices = [new VirtualService { Name = "http", Address = Vip, Port = 80 }],
        });
        IIpvs table = isForwarder ? new DemoForwarder(kernel) : new MemoryIpvs();

        var result = new SelfTest(kernel, table, services.Find("http")!, services.Nodes).Run();

        Assert.StartsWith(finding, result.Findings![^1], StringComparison.Ordinal);
    }
}
