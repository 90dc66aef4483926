using System.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>The default client test of a VIP whose server is in another group.</summary>
public sealed class ImportedPortTests
{
    [Theory]
    [InlineData("redis", "promotable s notify=true", "with Promoted s-clone", 6379)]
    [InlineData("redis port=6400", "promotable s notify=true", "with Promoted s-clone", 6400)]
    [InlineData("pgsqlms", "promotable s notify=true", "with Promoted s-clone", 5432)]
    [InlineData("nginx", "clone s", "with s-clone", 80)]
    [InlineData("apache port=8080", "enable s", "with s", 8080)]
    [InlineData("apache", "enable s", "with s -INFINITY", null)]
    public void A_VIP_is_tested_on_the_port_of_the_server_that_it_follows(string agent, string command, string colocation, int? port)
    {
        var script = $"""
            pcs cluster setup shop n1 n2 n3
            pcs property set stonith-enabled=false
            pcs resource create s ocf:heartbeat:{agent}
            pcs resource {command}
            pcs resource create vip IPaddr2 ip=192.0.2.100 cidr_netmask=24
            pcs constraint colocation add vip {colocation}
            """;
        var report = Importer.Read(new ImportRequest
        {
            Name = "shop",
            Files = [File("setup.sh", script), File("hosts", "192.0.2.11 n1\n192.0.2.12 n2\n192.0.2.13 n3\n")],
        });
        var groups = DefaultClientChecks.Add(report.Topology!).Groups;
        Assert.Equal(port, groups.Single(group => group.Resources.Any(resource => resource is IpResource)).ClientCheck?.Port);
    }

    private static ImportFile File(string name, string text) => new(name, Encoding.UTF8.GetBytes(text));
}
