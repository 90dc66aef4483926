using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

[Trait("Suite", "extended")]
public sealed class RoutingTests
{
    [RootFact]
    public void Routes_and_rules_follow_the_group_to_a_node_with_another_interface_name()
    {
        using var hosts = new SeparateHosts(3);
        hosts.Run(2, "ip link set eth0 down; ip link set eth0 name ens33; ip link set ens33 up");
        hosts.Run(1, "ip route add 10.78.0.0/24 via 10.88.0.100");
        var vip = AgentCluster.Vip.ToString();
        var topology = SeparateHosts.Trio(new Group
        {
            Name = "web",
            Resources =
            [
                new IpResource { Name = "vip", Address = vip, PrefixLength = 24, Interface = "eth0", Label = "eth0:1" },
                new RouteResource { Name = "same", Destination = "10.78.0.0/24", Via = "10.88.0.100", Prepend = true, Source = vip },
                new RouteResource { Name = "own", Destination = "default", Via = "10.88.0.100", Interface = "eth0", Table = 100 },
                new RouteResource { Name = "drop", Destination = "10.79.0.0/24", Type = RouteType.Blackhole },
                new RuleResource { Name = "replies", Priority = 1_000, From = vip, Table = 100 },
            ],
            Conditions = [new InterfaceCondition { Name = "link", Interface = "eth0" }],
        });
        var names = new Dictionary<string, string>(StringComparer.Ordinal) { ["eth0"] = "ens33" };
        topology = topology with { Nodes = [.. topology.Nodes.Select((node, i) => i == 1 ? node with { Interfaces = names } : node)] };
        // An instance without addresses, whose script claims one from a cloud provider.
        var hook = new NotifyHook { On = NotifyEvent.Start, Command = ["/bin/touch", hosts.Here + "/claimed"] };
        topology = topology with { Groups = [.. topology.Groups, new Group { Name = "cloud", Notify = [hook] }] };
        hosts.StartAll(topology);
        Routed(1, "eth0");
        hosts.Run(1, "ip rule del priority 1000");
        Routed(1, "eth0");

        hosts.Revise(3, topology with { Nodes = [.. topology.Nodes.Select((node, i) => node with { Standby = i == 0 })] });
        Routed(2, "ens33");
        hosts.Until(() => File.Exists(hosts.Own(1, "claimed")) && File.Exists(hosts.Own(2, "claimed")), "a hook has not run");
        Assert.Contains("ens33:1", hosts.Run(2, "ip address"), StringComparison.Ordinal);
        Assert.Equal("10.78.0.0/24 via 10.88.0.100 dev eth0", hosts.Run(1, "ip route show root 10.78.0.0/15").Trim());
        Assert.DoesNotContain("100", hosts.Run(1, "ip rule"), StringComparison.Ordinal);

        void Routed(int host, string device)
        {
            hosts.Until(
                () => hosts.Run(host, $"ip route get 203.0.113.1 from {vip} 2>&1 || true")
                    .Contains($"dev {device} table 100", StringComparison.Ordinal),
                $"host {host} does not route by the rule");
            Assert.Contains($"src {vip}", hosts.Run(host, "ip route get 10.78.0.1"), StringComparison.Ordinal);
            Assert.Contains("blackhole 10.79.0.0/24", hosts.Run(host, "ip route"), StringComparison.Ordinal);
        }
    }
}
