using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Directing;

/// <summary>What a node's kernel is told for each way of forwarding, and that it gets back what it had.</summary>
public sealed class ForwardingTests : IDisposable
{
    private const string ArpIgnore = "net/ipv4/conf/all/arp_ignore";

    private readonly MemoryKernel _kernel = new(TimeProvider.System, new Link(1, "lo", PhysicalAddress.None, true, true, true), new Link(2, "eth0", PhysicalAddress.Parse("020000000001"), true, true, false));
    private readonly string _file = Path.Combine(Path.GetTempPath(), $"cpfw-{Guid.NewGuid():N}");

    [Fact]
    public void A_real_server_holds_the_address_in_silence()
    {
        var plan = Plan("192.0.2.11", directs: false, ForwardingMethod.Gate);
        Assert.Equal(["192.0.2.1"], plan.Silent.Select(a => a.Address.ToString()));
        Assert.Equal(["net/ipv4/conf/all/arp_announce=2", ArpIgnore + "=1"], plan.Settings.Select(s => $"{s.Key}={s.Value}"));
    }

    [Fact]
    public void A_tunnel_ends_in_the_kernels_own_device()
    {
        var plan = Plan("192.0.2.11", directs: false, ForwardingMethod.Ipip, new Tunnel(IpvsTunnelType.Gue, 6080));
        Assert.Equal([new TunnelEnd("tunl0", "ipip", 6080)], plan.Tunnels);
        Assert.Equal("tunl0", Assert.Single(plan.Silent).Interface);
        Assert.Equal("2", plan.Settings["net/ipv4/conf/tunl0/rp_filter"]);
    }

    [Fact]
    public void A_director_sends_no_redirects_and_forwards_only_to_masquerade()
    {
        Assert.Equal(["net/ipv4/conf/all/send_redirects=0", "net/ipv4/conf/eth0/send_redirects=0"], Plan("192.0.2.9", directs: true, ForwardingMethod.Gate).Settings.Select(s => $"{s.Key}={s.Value}"));
        Assert.Equal("1", Plan("192.0.2.9", directs: true, ForwardingMethod.Masq).Settings["net/ipv4/ip_forward"]);
    }

    [Fact]
    public void What_is_set_is_kept_shown_and_given_back_by_a_later_life()
    {
        _kernel.Settings.Write("net/ipv4/conf/all/arp_announce", "1");
        var plan = Plan("192.0.2.11", directs: false, ForwardingMethod.Gate);
        Assert.Empty(Keep(plan).Drift);
        Assert.Equal(["192.0.2.1"], Loopback());
        _kernel.Settings.Write(ArpIgnore, "0");
        Assert.Equal([ArpIgnore + " is 0, expected 1"], Keep(plan).Drift.Select(d => d.ToString()));
        Assert.Equal("1", _kernel.Settings.Read(ArpIgnore));
        Keep(ForwardingPlan.Nothing);
        Assert.Empty(Loopback());
        Assert.Equal("0", _kernel.Settings.Read(ArpIgnore));
        Assert.Equal("1", _kernel.Settings.Read("net/ipv4/conf/all/arp_announce"));
    }

    [Fact]
    public void Connection_tracking_is_set_only_where_it_is_declared()
    {
        const string name = "net/ipv4/vs/conntrack";
        Assert.DoesNotContain(name, Plan("192.0.2.9", directs: true, ForwardingMethod.Gate).Settings);
        Assert.Equal("1", Plan("192.0.2.9", directs: true, ForwardingMethod.Gate, conntrack: true).Settings[name]);
        Assert.Equal("0", Plan("192.0.2.9", directs: true, ForwardingMethod.Gate, conntrack: false).Settings[name]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_masqueraded_server_answers_through_the_group_and_gets_its_default_route_back(bool had)
    {
        var before = new NetworkRoute(IPNetwork.Parse("0.0.0.0/0"), IPAddress.Parse("192.0.2.250"), "eth0");
        if (had)
            _kernel.Routes.Add(before);
        var plan = Plan("192.0.2.11", directs: false, ForwardingMethod.Masq);
        Assert.Empty(Keep(plan).Drift);
        Assert.Equal(["192.0.2.1"], Gateways());
        _kernel.Routes.Remove(_kernel.Routes.List()[0]);
        Assert.Equal(["the default route is missing, expected 0.0.0.0/0 via 192.0.2.1"], Keep(plan).Drift.Select(d => d.ToString()));
        Assert.Equal(["192.0.2.1"], Gateways());
        Keep(ForwardingPlan.Nothing);
        Assert.Equal(had ? [before] : [], _kernel.Routes.List());
    }

    [Fact]
    public void Idle_timeouts_are_set_repaired_and_restored_one_by_one()
    {
        const string ofOlderAgent = """{ "place": "", "settings": {}, "addresses": [], "tunnels": [], "gateways": {} }""";
        File.WriteAllText(_file, ofOlderAgent);
        _kernel.Ipvs.SetTimeouts(new IpvsTimeouts(1000, 100, 200));
        Assert.Empty(Keep(Idle(tcp: 7200, udp: 30)).Drift);
        Assert.Equal(new IpvsTimeouts(7200, 100, 30), _kernel.Ipvs.Timeouts());

        _kernel.Ipvs.SetTimeouts(new IpvsTimeouts(5, 50, 0));
        Assert.Equal(["the tcp timeout is 5 s, expected 7200 s"], Keep(Idle(tcp: 7200, udp: 30)).Drift.Select(d => d.ToString()));
        Assert.Equal(new IpvsTimeouts(7200, 50, 30), _kernel.Ipvs.Timeouts());

        Assert.Empty(Keep(Idle(tcp: 3600, udp: null)).Drift);
        Assert.Equal(new IpvsTimeouts(3600, 50, 200), _kernel.Ipvs.Timeouts());
        Keep(ForwardingPlan.Nothing);
        Assert.Equal(new IpvsTimeouts(1000, 50, 200), _kernel.Ipvs.Timeouts());
        Assert.Empty(new DirectorMemory(_file).Notes.Timeouts);

        static ForwardingPlan Idle(int? tcp, int? udp) => new() { Timeouts = new IdleTimeouts { TcpSeconds = tcp, UdpSeconds = udp } };
    }

    [Fact]
    public void A_missing_ftp_helper_is_tried_once_and_reported_until_it_is_there()
    {
        var ipvs = new StubbornIpvs { HasFtpHelper = false };
        var keeper = new ForwardingKeeper(_kernel, new DirectorMemory(_file), ipvs);
        var plan = new ForwardingPlan { NeedsFtpHelper = true };
        Assert.Empty(keeper.Keep(ForwardingPlan.Nothing).Trouble);
        Assert.Equal([IpvsSupport.NoFtpHelper], keeper.Keep(plan).Trouble);
        Assert.Equal([IpvsSupport.NoFtpHelper], keeper.Keep(plan).Trouble);
        Assert.Equal(1, ipvs.FtpHelperLoads);
        ipvs.HasFtpHelper = true;
        Assert.Empty(keeper.Keep(plan).Trouble);
    }

    public void Dispose()
    {
        _kernel.Dispose();
        File.Delete(_file);
    }

    private ForwardingFindings Keep(ForwardingPlan plan) => new ForwardingKeeper(_kernel, new DirectorMemory(_file)).Keep(plan);

    private IEnumerable<string> Loopback() => _kernel.Addresses.List().Where(a => a.Interface == "lo").Select(a => a.Address.ToString());

    private IEnumerable<string?> Gateways() => _kernel.Routes.List().Select(r => r.Gateway?.ToString());

    private static ForwardingPlan Plan(string own, bool directs, ForwardingMethod forwarding, Tunnel? tunnel = null, bool? conntrack = null)
    {
        var service = new VirtualService { Name = "web", Group = "g", Address = "192.0.2.1", Port = 80, RealServers = [new RealServer { Address = "192.0.2.11", Forwarding = forwarding, Tunnel = tunnel }] };
        var topology = new ClusterTopology { Name = "t", Groups = [new Group { Name = "g", Resources = [new IpResource { Name = "ip", Address = "192.0.2.1" }, new DirectorResource { Name = "d", Conntrack = conntrack }] }], VirtualServices = [service] };
        return ForwardingPlan.For(
            new DeclaredServices(topology).All, directs, new HashSet<IPAddress> { IPAddress.Parse(own) }, _ => "eth0");
    }
}
