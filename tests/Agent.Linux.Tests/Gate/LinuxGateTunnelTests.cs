using System.Net;
using System.Runtime.InteropServices;
using ClusterPortal.Agent.Linux.Tests.Contract;
using Microsoft.Win32.SafeHandles;
using static ClusterPortal.Agent.Linux.Tests.Contract.GateContract;
using static ClusterPortal.Agent.Linux.Tests.Gate.GateBench;

namespace ClusterPortal.Agent.Linux.Tests.Gate;

/// <summary>The eBPF layer reads Ethernet frames directly. A tunnel's packets have no Ethernet header.</summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed partial class LinuxGateTunnelTests : IDisposable
{
    private readonly GateBench _bench = new();

    /// <summary>Where a frame has its EtherType, an IPv4 packet has its source, and 8.0 reads as the EtherType of IPv4.</summary>
    [NeedsBench]
    public async Task A_source_that_looks_like_an_ethertype_is_filtered_on_a_tunnel()
    {
        var (vip, other) = (IPAddress.Parse("8.0.0.50"), IPAddress.Parse("8.0.0.1"));
        using var tunnel = _bench.Hosts.Node.Run(OpenTunnel);
        _bench.InNode($"sysctl -qw net.ipv6.conf.tun0.disable_ipv6=1; ip link set tun0 up; ip route add 10.98.0.0/24 dev tun0;"
            + $"ip addr add {other}/32 dev tun0; ip addr add {vip}/32 dev tun0 valid_lft 600 preferred_lft 600");
        _bench.NewGate().Install(Plan([vip]));
        _bench.InNode("nft flush ruleset");
        foreach (var source in (IPAddress[])[vip, other])
        {
            using var sender = Bind(_bench.Hosts.Node, source);
            Send(sender, new byte[64], new IPEndPoint(IPAddress.Parse("10.98.0.2"), 9));
        }

        var first = new byte[128];
        await tunnel.ReadAtLeastAsync(first, 20).AsTask().WaitAsync(Wait.Patience);
        Assert.Equal(other, new IPAddress(first.AsSpan(12, 4)));
    }

    /// <summary>Else a mistake in those programs would only show in a benchmark, because the agent falls back to the others.</summary>
    [NeedsBench]
    public void Ethernet_devices_get_programs_of_their_own()
    {
        using var tunnel = _bench.Hosts.Node.Run(OpenTunnel);
        _bench.NewGate(tcx: false).Install(Plan(Vips));
        Assert.All((string[])["ingress", "egress"], hook => Assert.NotEqual(Program("tun0", hook), Program("eth0", hook)));

        string Program(string device, string hook) => _bench.InNode($"tc filter show dev {device} {hook} | grep -o ' id [0-9]*'");
    }

    public void Dispose() => _bench.Dispose();

    private static FileStream OpenTunnel()
    {
        const nuint setInterface = 0x400454ca; // linux/if_tun.h TUNSETIFF
        const short withoutPacketInformation = 0x0001 | 0x1000; // IFF_TUN | IFF_NO_PI
        var tunnel = new FileStream("/dev/net/tun", FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        var request = new byte[40]; // struct ifreq
        "tun0"u8.CopyTo(request);
        BitConverter.TryWriteBytes(request.AsSpan(16), withoutPacketInformation);
        Assert.Equal(0, Control(tunnel.SafeFileHandle, setInterface, request));
        return tunnel;
    }

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(SafeFileHandle file, nuint request, [In, Out] byte[] argument);
}
