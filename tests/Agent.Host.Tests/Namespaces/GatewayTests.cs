using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>A pair that is its clients' IPv6 default router.</summary>
public sealed class GatewayTests : IDisposable
{
    private const string Gateway = "fe80::1";
    private const string Beyond = "fd78::1";

    private readonly VipCluster _cluster = new();

    [RootFact]
    public void The_client_keeps_its_default_route_when_the_gateway_moves()
    {
        foreach (var host in (int[])[1, 2])
            _cluster.Run(host, $"echo 1 >/proc/sys/net/ipv6/conf/all/forwarding; ip address add {Beyond}/128 dev lo");
        var vip = new IpResource { Name = "ip", Address = Gateway, PrefixLength = 64, Interface = "eth0" };
        _cluster.Start([new Group { Name = "gateway", Resources = [vip] }]);
        _cluster.Until(() => _cluster.Run(1, "ip -6 address").Contains(Gateway + "/", StringComparison.Ordinal), "a has no VIP");
        _cluster.Until(AdvertiseRouter, "the client has learnt no default route");

        _cluster.Order(1, "standby");
        _cluster.Until(() => Neighbour().Contains("02:88:00:00:00:02", StringComparison.Ordinal), "the client has not learnt of b");

        Assert.Contains("router", Neighbour(), StringComparison.Ordinal);
        Assert.True(HasDefaultRoute());
        using var client = new NamespaceThread(_cluster.Network.Host(VipCluster.Client));
        using var socket = client.Run(() => new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp));
        var answer = Assert.ThrowsAny<SocketException>(() => socket.Connect(IPAddress.Parse(Beyond), 9));
        Assert.Equal(SocketError.ConnectionRefused, answer.SocketErrorCode);
    }

    public void Dispose() => _cluster.Dispose();

    /// <summary>From host a, as radvd does: a router lifetime of 1,800 s, and its MAC address (RFC 4861 §4.2).</summary>
    private bool AdvertiseRouter()
    {
        var index = int.Parse(_cluster.Run(1, "cat /sys/class/net/eth0/ifindex"), null);
        using var owner = new NamespaceThread(_cluster.Network.Host(1));
        using var socket = owner.Run(() => new Socket(AddressFamily.InterNetworkV6, SocketType.Raw, ProtocolType.IcmpV6));
        socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.MulticastTimeToLive, 255);
        socket.Bind(new IPEndPoint(IPAddress.Parse($"{Gateway}%{index}"), 0));
        byte[] advertisement = [134, 0, 0, 0, 64, 0, 0x07, 0x08, .. new byte[8], 1, 1, .. TestNetwork.Hardware(1).GetAddressBytes()];
        socket.SendTo(advertisement, new IPEndPoint(IPAddress.Parse($"ff02::1%{index}"), 0));
        return HasDefaultRoute();
    }

    private bool HasDefaultRoute() =>
        _cluster.Run(VipCluster.Client, "ip -6 route show default").Contains(Gateway, StringComparison.Ordinal);

    private string Neighbour() => _cluster.Run(VipCluster.Client, $"ip neighbour show {Gateway} dev eth0");
}
