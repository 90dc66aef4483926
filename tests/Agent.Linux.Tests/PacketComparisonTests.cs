using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Tests.Contract;
using static ClusterPortal.Agent.Linux.Tests.NeighbourCapture;
using Frame = System.Collections.Generic.SortedDictionary<string, string>;

namespace ClusterPortal.Agent.Linux.Tests;

/// <summary>The kernel, real keepalived and the agent send the same thing from one host, and a client compares every field.</summary>
public abstract class PacketComparisonTests : IDisposable
{
    private const string VirtualMac = "vrrp.7";

    private static readonly IPAddress Vip = IPAddress.Parse("10.99.0.50");
    private static readonly IPAddress Vip6 = IPAddress.Parse("fd99::50");
    private static readonly IPAddress[] Vips = [Vip, Vip6, IPAddress.Parse("fe80::1")];

    private readonly LinuxBench _bench = new();
    private readonly TemporaryFolder _folder = new();

    protected abstract string Device { get; }

    private string Ipv6 => $"/proc/sys/net/ipv6/conf/{Device}";

    [RootFact]
    public void Announcements_of_a_host_are_those_of_the_kernel_and_keepalived() => CompareAnnouncements("true", "20000000");

    [RootFact]
    public void Announcements_of_a_router_are_those_of_the_kernel_and_keepalived() =>
        CompareAnnouncements("echo 1 >/proc/sys/net/ipv6/conf/all/forwarding; echo 1 >/proc/sys/net/ipv4/ip_forward", "a0000000");

    [RootFact]
    public void Each_advertisement_follows_the_settings_of_its_interface_at_that_moment()
    {
        Prepare($"ip address add {Vip6}/64 dev {Device} nodad");
        (string Change, string Flags)[] steps =
        [
            ($"echo 1 >{Ipv6}/forwarding", "a0000000"),
            ($"echo 1 >{Ipv6}/../all/forwarding; echo 0 >{Ipv6}/forwarding", "20000000"),
            ($"echo 2 >{Ipv6}/forwarding; echo 192 >{Ipv6}/ndisc_tclass", "a0000000"),
        ];
        foreach (var (change, flags) in steps)
        {
            OnNode(change);
            var ours = Announced([Vip6], () => Announce(Device, [Vip6]));
            Assert.Equal(flags, ours[0]["flags"]);
            AssertSame(Announced([Vip6], () => LetKernelAnnounce(Device)), ours);
        }
    }

    [RootFact]
    public void Announcements_of_a_virtual_mac_are_those_of_the_kernel_and_keepalived()
    {
        Prepare("true");
        var keepalived = OfKeepalived([Vip], Instance("four", $"use_vmac {VirtualMac}", $"{Vip}/24"));
        var ours = Announced([Vip], () => Announce(VirtualMac, [Vip]));
        Assert.Equal("00005e000107", ours[0]["frame source"]);
        AssertSame(keepalived, ours);
        AssertSame(Announced([Vip], () => LetKernelAnnounce(VirtualMac)), ours);
    }

    [RootFact]
    public void Probes_are_those_of_the_kernel()
    {
        // Without an IPv4 address the kernel asks from 0.0.0.0. Its optional nonce (RFC 7527) would differ in every probe.
        Prepare($"ip -4 address flush dev {Device}; echo 0 | tee {Ipv6}/enhanced_dad {Ipv6}/../all/enhanced_dad");
        foreach (var forwarding in (int[])[0, 1])
        {
            OnNode($"echo {forwarding} >{Ipv6}/forwarding; echo {192 * forwarding} >{Ipv6}/ndisc_tclass");
            var ours = Sent(Vips, Solicitation, () => _bench.With(kernel => kernel.Announcer.WhoHas(Device, Vips, TimeSpan.Zero)));
            var kernels = Sent(Vips, Solicitation, () => OnNode($"ip neighbour replace {Vip} dev {Device} use; "
                + $"ip address add {Vips[1]}/64 dev {Device}; ip address add {Vips[2]}/64 dev {Device}"));
            AssertSame(kernels, ours);
            OnNode($"ip neighbour flush dev {Device} nud all; ip address del {Vips[1]}/64 dev {Device}; "
                + $"ip address del {Vips[2]}/64 dev {Device}");
        }
    }

    /// <summary>Neither the kernel nor keepalived sends one. Only a gratuitous reply replaces a locked entry.</summary>
    [RootFact]
    public void The_client_takes_the_arp_reply_as_gratuitous()
    {
        Prepare("true");
        OnClient($"echo 100000 >/proc/sys/net/ipv4/neigh/{Device}/locktime; "
            + $"ip neighbour replace {Vip} lladdr 02:99:00:00:00:99 dev {Device} nud stale");
        using var capture = new NeighbourCapture(_bench.Hosts, Device);
        var packets = 0;
        Announce(Device, [Vip], _ => packets++ > 0);
        var reply = capture.First(ArpReply, Vip);
        Assert.Equal(reply["sender hardware"], reply["target hardware"]);
        Assert.Single(capture.All(), frame => frame.ContainsKey("sender"));
        Wait.Until(() => OnClient($"ip neighbour show {Vip}").Contains("02:99:00:00:00:01", StringComparison.Ordinal));
    }

    [RootFact]
    public void An_interface_without_arp_sends_nothing()
    {
        Prepare($"ip link set {Device} arp off");
        using var capture = new NeighbourCapture(_bench.Hosts, Device);
        Announce(Device, [Vip, Vip6]);
        _bench.With(kernel => kernel.Announcer.WhoHas(Device, [Vip, Vip6], TimeSpan.Zero));

        var last = IPAddress.Parse("10.99.0.51");
        OnNode($"ip link set {Device} arp on");
        Announce(Device, [last]);
        capture.First(ArpReply, last);
        Assert.DoesNotContain(capture.All(), frame => frame["target"] is "0a630032" or "fd990000000000000000000000000050");
    }

    public void Dispose()
    {
        _bench.Dispose();
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    /// <summary>A shell line that creates <see cref="Device"/> on either host.</summary>
    protected abstract string Create();

    private static void AssertSame(List<Frame> expected, List<Frame> ours) => Assert.Empty(
        from pair in expected.Zip(ours)
        from field in pair.First
        where field.Value != pair.Second[field.Key]
        select $"{field.Key} is {pair.Second[field.Key]}, not {field.Value}");

    private void CompareAnnouncements(string role, string flags)
    {
        Prepare(role);
        var keepalived = OfKeepalived(Vips, Instance("four", "", $"{Vip}/24") + Instance("six", "", $"{Vips[2]}/64\n{Vip6}/64"));
        var ours = Announced(Vips, () => Announce(Device, Vips));
        AssertSame(keepalived, ours);
        AssertSame(Announced(Vips, () => LetKernelAnnounce(Device)), ours);
        Assert.All(ours.Skip(1), advertisement => Assert.Equal(flags, advertisement["flags"]));
    }

    private void Prepare(string line)
    {
        OnClient(Create());
        OnNode($"{Create()}; ip address add fe80::99/64 dev {Device} nodad; ip address replace 10.99.0.1/24 dev {Device}; {line}");
    }

    private string Instance(string name, string option, string addresses) => $$"""
        vrrp_instance {{name}} {
            version 3
            interface {{Device}}
            virtual_router_id 7
            advert_int 0.1
            {{option}}
            virtual_ipaddress {
                {{addresses}}
            }
        }

        """;

    /// <summary>It is killed afterwards, so its addresses and devices stay for the others to announce.</summary>
    private List<Frame> OfKeepalived(IPAddress[] vips, string configuration)
    {
        File.WriteAllText(_folder["conf"], configuration);
        using var capture = new NeighbourCapture(_bench.Hosts, Device);
        // In a PID namespace its VRRP process dies with it, and cannot clean up.
        using var keepalived = new Child("ip", "netns", "exec", _bench.Hosts.NodeName, "unshare", "--pid", "--kill-child", "keepalived",
            "--dont-fork", "--vrrp", "--no-syslog", "-f", _folder["conf"], "-p", _folder["pid"], "-r", _folder["vrrp.pid"]);
        var frames = vips.Select(vip => capture.First(KindFor(vip, Advertisement), vip)).ToList();
        // Receivers ignore this field of a request. RFC 5227 §2.3 asks for zeros, as the kernel sends.
        foreach (var request in frames.Where(frame => frame.GetValueOrDefault("target hardware") == "ffffffffffff"))
            request["target hardware"] = "000000000000";
        return frames;
    }

    private void LetKernelAnnounce(string device) => OnNode(
        $"set -- /proc/sys/net/ipv4/conf/{device}/arp_notify /proc/sys/net/ipv6/conf/{device}/ndisc_notify; echo 1 | tee $@; "
        + $"ip link set {device} address $(cat /sys/class/net/{device}/address); echo 0 | tee $@");

    private void Announce(string device, IPAddress[] vips, Func<IPAddress, bool>? allowed = null) => _bench.With(kernel =>
    {
        kernel.Announcer.Announce(device, vips, allowed ?? (_ => true));
        return true;
    });

    private List<Frame> Announced(IPAddress[] vips, Action send) => Sent(vips, Advertisement, send);

    private List<Frame> Sent(IPAddress[] vips, string ipv6Kind, Action send)
    {
        using var capture = new NeighbourCapture(_bench.Hosts, Device);
        send();
        return [.. vips.Select(vip => capture.First(KindFor(vip, ipv6Kind), vip))];
    }

    private static string KindFor(IPAddress vip, string ipv6Kind) =>
        vip.AddressFamily == AddressFamily.InterNetwork ? ArpRequest : ipv6Kind;

    private string OnNode(string line) => Tool.InNamespace(_bench.Hosts.NodeName, line);

    private string OnClient(string line) => Tool.InNamespace(_bench.Hosts.ClientName, line);

    public sealed class OnEthernet : PacketComparisonTests
    {
        protected override string Device => "eth0";

        protected override string Create() => "true";
    }

    /// <summary>In the lab, whose kernel has 802.1Q. The client listens on its VLAN, so it misses a frame with a wrong tag.</summary>
    [Trait("Suite", "soak")]
    public sealed class OnVlan : PacketComparisonTests
    {
        protected override string Device => "eth0.5";

        protected override string Create() => "ip address flush dev eth0; ip link add link eth0 name eth0.5 up type vlan id 5";
    }
}
