using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>The lab's kernel has the VRF driver, which a build machine's may lack.</summary>
public sealed class VrfTests
{
    private static readonly Node[] Nodes = [NodeOf("a", 1), NodeOf("b", 2)];

    private static readonly HeartbeatPath[] Paths =
    [
        new() { Name = "four", Kind = PathKind.Unicast },
        new() { Name = "six", Kind = PathKind.Unicast },
        new() { Name = "outside", Kind = PathKind.Unicast },
        new() { Name = "all", Kind = PathKind.Broadcast, Interface = "eth0" },
        new() { Name = "group", Kind = PathKind.Multicast, Interface = "eth0", MulticastGroup = "239.255.0.1" },
    ];

    [Fact]
    public void Heartbeats_use_the_VRF_of_their_address()
    {
        Tool.Run("modprobe", "vrf");
        using var network = new LabNetwork(("a", ["10.77.0.1/24"], ["10.77.1.1/24"]), ("b", ["10.77.0.2/24"], ["10.77.1.2/24"]));
        foreach (var (i, node) in Nodes.Index())
        {
            Tool.Ip(network[node.Name].Namespace,
            [
                "link add red type vrf table 10", "link set red up", "link set eth0 master red",
                $"address add fd77::{i + 1}/64 dev eth0 nodad",
            ]);
        }

        // With this setting, common beside keepalived, a socket in the wrong VRF binds without an error.
        network["a"].Run("sysctl", "-qw", "net.ipv4.ip_nonlocal_bind=1");
        foreach (var path in Paths)
        {
            using var here = network["a"].Do(() => UdpPath.Open(path, "a", Nodes));
            using var there = network["b"].Do(() => UdpPath.Open(path, "b", Nodes));
            Wait.Until(() => Arrives(here, there, 1) && Arrives(there, here, 2), $"{path.Name} works in both directions");
        }
    }

    private static bool Arrives(UdpPath from, UdpPath to, byte mark)
    {
        from.Send([mark]);
        var (buffer, arrived) = (new byte[16], false);
        while (to.Receive(buffer) > 0)
            arrived |= buffer[0] == mark;
        return arrived;
    }

    private static Node NodeOf(string name, int host) => new()
    {
        Name = name,
        Addresses = [new("four", $"10.77.0.{host}"), new("six", $"fd77::{host}"), new("outside", $"10.77.1.{host}")],
    };
}
