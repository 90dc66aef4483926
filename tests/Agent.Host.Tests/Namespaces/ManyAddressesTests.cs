using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>A thousand VIPs stay where they are, move as a whole, and cost no node its membership or its lease.</summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class ManyAddressesTests(ITestOutputHelper output)
{
    private const int Count = 1_000;

    [RootFact]
    public void In_one_group() => Check(groups: 1, ipv6Every: 2);

    [RootFact]
    [Trait("Suite", "soak")]
    public void In_as_many_groups_as_allowed() => Check(TopologyRules.MaxGroups, ipv6Every: 10);

    private static IpResource Resource(IPAddress address, int number) =>
        new() { Name = $"ip{number}", Address = address.ToString(), Interface = number % 3 == 0 ? null : "eth0" };

    private static void WaitForEveryAddress(VipCluster cluster, List<IPAddress> addresses, int host)
    {
        using var client = new NamespaceThread(cluster.Network.Host(VipCluster.Client));
        using var kernel = client.Run(() => new LinuxKernel());
        PhysicalAddress[] owner = [TestNetwork.Hardware(host)];
        var silent = addresses;
        Wait.Until(() =>
        {
            var answers = client.Run(() => kernel.Announcer.WhoHas("eth0", silent, TimeSpan.FromMilliseconds(200)));
            Assert.All(answers, answer => Assert.Equal(owner, answer));
            silent = silent.FindAll(address => !answers.Contains(address));
            return silent.Count == 0;
        }, () => $"nobody answers for {silent.Count} addresses, the first of them {silent[0]}");
    }

    private void Check(int groups, int ipv6Every)
    {
        var addresses = Enumerable.Range(0, Count).Select(i => VipCluster.Numbered(i, i % ipv6Every == 1)).ToList();
        using var cluster = new VipCluster();
        using var client = new VipClient(cluster.Network, [.. addresses[..2], .. addresses[490..492], .. addresses[^2..]],
            TimeSpan.FromMilliseconds(20));
        cluster.Start([.. addresses.Select(Resource).Index().GroupBy(r => r.Index * groups / Count, r => r.Item).Select(some => new Group
        {
            Name = $"g{some.Key}",
            Preferences = [new NodePreference("a", 100)],
            Resources = [.. some],
        })]);
        try
        {
            client.WaitFor(1);
            WaitForEveryAddress(cluster, addresses, 1);
            cluster.Order(1, new ControlRequest("standby"));
            client.WaitFor(2);
            WaitForEveryAddress(cluster, addresses, 2);
            cluster.Until(() => cluster.Run(1, "ip -o address show to 10.78.0.0/16; ip -o address show to fd88::1:0/112") == "",
                "the old owner keeps its VIPs");

            // A planned restart hands all of them to the next process as they are.
            cluster.Order(2, new ControlRequest("restart"));
            cluster.WaitForStarts(2, 3);
            Assert.Equal(3, cluster.Events(2, EventKind.AgentStarted).Count);
            WaitForEveryAddress(cluster, addresses, 2);
            Wait.Until(() => cluster.Report(2).Addresses.Count(a => a is { Set: true, GateOpen: true, Interface: "eth0" }) == Count,
                () => "the report does not show every address as served");
            foreach (var kind in (string[])[EventKind.LeaseLost, EventKind.NodeDead, EventKind.AddressRestored, EventKind.EventsLost])
                Assert.Empty(cluster.Network.Hosts.SelectMany(host => cluster.Events(host, kind)));
            Assert.InRange(cluster.Events(2, EventKind.AddressAdded).Count, 1, Count / 5);
        }
        catch
        {
            output.WriteLine(cluster.Logs());
            throw;
        }
    }
}
