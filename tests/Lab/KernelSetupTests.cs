using System.Net;
using System.Net.Sockets;
using System.Text;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>What a director sets in IPVS beside the table.</summary>
public sealed class KernelSetupTests : IAsyncLifetime
{
    private readonly Cluster _cluster = new();

    private LabHost Director => _cluster.Network["d1"];

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public void Idle_timeouts_are_set_repaired_and_restored()
    {
        var service = Cluster.Service(Cluster.Real(1));
        var timeouts = new IdleTimeouts { TcpSeconds = 2_147_483, UdpSeconds = 30 };
        _cluster.Start("d1").Director.Follow(Cluster.Topology(service, new DirectorResource { Name = "lvs", Timeouts = timeouts }));
        WaitForTimeouts("2147483 120 30");
        Director.Run("ipvsadm", "--set", "5", "60", "5");
        WaitForTimeouts("2147483 60 30");
        _cluster["d1"].Director.Follow(Cluster.Topology(service));
        WaitForTimeouts("900 60 300");
    }

    [Fact]
    public void A_passive_ftp_transfer_reaches_the_masqueraded_server()
    {
        var server = _cluster.Network["r1"];
        Tool.Ip(server.Namespace, ["link set eth0 down", "route add default via 10.77.1.1"]);
        server.Serve((156 * 256) + 64);
        using var listener = server.Do(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        listener.Bind(new IPEndPoint(IPAddress.Any, 21));
        listener.Listen();
        _cluster.Begin(Cluster.Topology(Cluster.Service(Cluster.Real(1, ForwardingMethod.Masq, "10.77.1.")) with { Port = 21 }), "d1");
        Wait.Until(() => _cluster["d1"].Row("web") is not null, "the director has set its kernel up");

        using var client = _cluster.Client.Do(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        client.Connect(IPAddress.Parse(Cluster.Vip), 21);
        using var session = listener.Accept();
        Pass("PASV\r\n", client, session);
        var reply = Pass("227 Entering Passive Mode (10,77,1,3,156,64)\r\n", session, client);

        Assert.Equal("227 Entering Passive Mode (10,77,0,50,156,64)\r\n", reply);
        Assert.Equal(["r1"], _cluster.Client.Ask(Cluster.Vip, (156 * 256) + 64, 1));
    }

    [Fact]
    public void Masquerading_over_IPv6_keeps_the_default_route_from_a_router_advertisement()
    {
        const string accept = "net.ipv6.conf.eth0.accept_ra";
        Director.Run("sysctl", "-w", accept + "=1");
        Wait.Until(() => AdvertiseRouter() && HasDefaultRoute(), "the director has learnt its default route");
        var service = Cluster.Service(Cluster.Real(1, ForwardingMethod.Masq, "fd77:1::")) with { Address = Cluster.Vip6 };

        _cluster.Start("d1").Director.Follow(Cluster.Topology(service));
        Wait.Until(() => Setting("net.ipv6.conf.all.forwarding") == "1", "the director forwards");
        Assert.True(HasDefaultRoute());

        _cluster["d1"].Director.Follow(Cluster.Topology(service) with { VirtualServices = [] });
        Wait.Until(() => Setting(accept) == "1" && Setting("net.ipv6.conf.all.forwarding") == "0", "both settings are restored");
        Assert.True(HasDefaultRoute());

        string Setting(string name) => Director.Run("sysctl", "-n", name).Trim();

        bool HasDefaultRoute() => Director.Run("ip", "-6", "route", "show", "default").Contains("proto ra", StringComparison.Ordinal);
    }

    /// <summary>The client advertises itself as a router for 30 minutes (RFC 4861 §4.2). False: it cannot send yet.</summary>
    private bool AdvertiseRouter() => _cluster.Client.Do(() =>
    {
        var link = _cluster.Client.Kernel.Links.List().Single(one => one.Name == "eth0").Index;
        using var socket = new Socket(AddressFamily.InterNetworkV6, SocketType.Raw, ProtocolType.IcmpV6);
        socket.SetSocketOption(SocketOptionLevel.IPv6, SocketOptionName.MulticastTimeToLive, 255);
        byte[] advertisement = [134, 0, 0, 0, 64, 0, 0x07, 0x08, 0, 0, 0, 0, 0, 0, 0, 0];
        try
        {
            return socket.SendTo(advertisement, new IPEndPoint(IPAddress.Parse($"ff02::1%{link}"), 0)) > 0;
        }
        catch (SocketException)
        {
            return false;
        }
    });

    /// <returns>What arrived.</returns>
    private static string Pass(string line, Socket from, Socket to)
    {
        from.Send(Encoding.ASCII.GetBytes(line));
        var buffer = new byte[100];
        to.ReceiveTimeout = (int)Wait.Patience.TotalMilliseconds;
        return Encoding.ASCII.GetString(buffer, 0, to.Receive(buffer));
    }

    private void WaitForTimeouts(string seconds) => Wait.Until(
        () => Director.Run("ipvsadm", "-L", "--timeout").TrimEnd().EndsWith(": " + seconds, StringComparison.Ordinal),
        "the timeouts are " + seconds);
}
