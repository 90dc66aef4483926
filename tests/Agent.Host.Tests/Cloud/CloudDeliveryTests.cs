using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Vips.Cloud;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Cloud;

/// <summary>Faults of single nodes. The cloud is a script that sets the client's route to the VIP, and the client is the judge.</summary>
public sealed class CloudDeliveryTests
{
    [Fact]
    public void The_command_gets_the_canonical_address()
    {
        var vip = new IpResource { Name = "vip", Address = "2001:0DB8:0:5:0::1", Attach = ["/bin/echo"] };
        Assert.Equal("attach 2001:db8:0:5::1", AttachCommand.Attach(vip, CancellationToken.None)!.Output.Trim());
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void An_attach_without_effect_stays_a_failure_and_the_VIP_goes_to_a_node_with_credentials()
    {
        using var cluster = new AgentCluster(hosts: 3);
        Start(cluster);
        File.WriteAllText(cluster.PathOf("fault2"), "echo denied >&2; exit 1");
        cluster.WaitForStatus(2, "cannot reach node2: the attach command cannot check 10.9.0.1: exit status 1: denied");

        File.WriteAllText(cluster.PathOf("fault1"), "[ $1 = check ] || exit 0");
        cluster.Run(4, "ip route del 10.9.0.1");
        cluster.WaitForStatus(1, "attach succeeds, but check finds the address elsewhere");
        WaitForService(cluster, 3);
        Assert.Single(cluster.Events(1, EventKind.AddressAttached));
        Assert.DoesNotContain("2 attach", File.ReadAllLines(cluster.PathOf("calls")), StringComparer.Ordinal);

        File.WriteAllText(cluster.PathOf("fault2"), "");
        cluster.Until(() => cluster.Report(2).Conditions is [], "the repair is not noticed");
        cluster.Kill(3);
        WaitForService(cluster, 2);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_node_whose_probe_port_is_taken_comes_last()
    {
        using var cluster = new AgentCluster(hosts: 3);
        Start(cluster);
        using var there = new NamespaceThread(cluster.Network.Host(2));
        using var rival = there.Run(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        rival.Bind(new IPEndPoint(IPAddress.Any, 61_000));
        rival.Listen();
        cluster.WaitForStatus(2, "cannot reach node2: the probe port 61000 cannot be opened");
        Assert.Equal("000", Probe());
        cluster.Kill(1);
        cluster.Until(() => Probe() == "200", "the free port is not used");
        rival.Dispose();
        cluster.Until(() => cluster.Report(2).Conditions is [], "the repair is not noticed");

        string Probe() => cluster.Run(4, "curl -s --noproxy '*' -m 1 -w '%{http_code}' http://10.88.0.3:61000/ || true");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_VIP_that_is_attached_already_stays_although_attach_fails()
    {
        using var cluster = new AgentCluster(hosts: 3);
        cluster.Run(4, "ip route add 10.9.0.1 via 10.88.0.1");
        File.WriteAllText(cluster.PathOf("fault1"), "[ $1 = check ] || exit 1");
        Start(cluster);
        cluster.Until(() => cluster.Events(1, EventKind.AddressAttached).Count > 0, "the check does not confirm the attachment");
        WaitForService(cluster, 1);
    }

    private static void WaitForService(AgentCluster cluster, int host) => cluster.Until(
        () => cluster.Run(4, "ping -c1 -W0.3 10.9.0.1 2>&1 && ip route show 10.9.0.1 || true")
            .Contains($"via 10.88.0.{host} ", StringComparison.Ordinal),
        $"the client does not reach host {host}");

    private static void Start(AgentCluster cluster)
    {
        File.WriteAllText(cluster.PathOf("api"), $$"""
            cd "$(dirname "$0")"; echo "$HOST $1" >>calls; [ ! -e fault$HOST ] || . ./fault$HOST
            route() { ip -n {{cluster.Network.Host(4)}} route "$@"; }
            if [ $1 = attach ]; then route replace $2 via 10.88.0.$HOST; else route show $2 | grep -q "via 10.88.0.$HOST " || exit 3; fi
            """);
        var example = Examples.Read("cloud");
        example = example with { Nodes = [.. example.Nodes.Select(node => node with { Roles = [NodeRole.Director] })] };
        var vip = (IpResource)example.Groups[1].Resources[0] with { Attach = ["/bin/sh", cluster.PathOf("api")], MonitorIntervalMs = 300 };
        cluster.Wrapper = host => ["env", $"HOST={host}"];
        cluster.StartAll(example with { Groups = [example.Groups[0], example.Groups[1] with { Resources = [vip] }] });
        cluster.WaitForOwner(1);
        WaitForService(cluster, 1);
    }
}
