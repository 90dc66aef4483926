using System.Net;
using ClusterPortal.Agent.Linux.Tests.Contract;
using static ClusterPortal.Agent.Linux.Tests.Contract.GateContract;
using static ClusterPortal.Agent.Linux.Tests.Gate.GateBench;

namespace ClusterPortal.Agent.Linux.Tests.Gate;

/// <summary>The real filter on a host that has other duties: a firewall, containers, guests, many interfaces.</summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class LinuxGateSharedHostTests : IDisposable
{
    private readonly GateBench _bench = new();
    private readonly string _file = Path.GetTempFileName();

    [NeedsBench]
    public void A_saved_rule_set_does_not_bring_back_a_removed_filter()
    {
        var gate = _bench.NewGate();
        gate.Install(Plan(Vips));
        _bench.InNode($"(echo flush ruleset; nft list ruleset) >{_file}");
        gate.Remove();
        _bench.SetVips();
        for (var reload = 0; reload < 2; reload++)
        {
            _bench.InNode($"nft -f {_file}");
            gate.Repair();
            Assert.Empty(_bench.InNode("nft list tables"));
        }

        Assert.All(Vips, _bench.WaitUntilClaimed);
    }

    [NeedsBench]
    public void An_agent_without_vips_leaves_the_filter_of_another_agent_alone()
    {
        var voter = _bench.NewGate();
        voter.Remove();
        _bench.NewGate(bpf: false).Install(Plan(Vips));
        _bench.InNode("nft add table inet mine");
        voter.Repair();
        Assert.Contains("inet clusterportal", _bench.InNode("nft list tables"), StringComparison.Ordinal);
    }

    [NeedsBench]
    public void A_real_server_whose_interface_was_renamed_takes_no_clients_packets()
    {
        var gate = _bench.NewGate();
        _bench.InNode($"ip addr add {Vip}/32 dev lo");
        _bench.Remember();
        gate.Install(new GatePlan(new Dictionary<IPAddress, string?> { [Vip] = "former" }, []));
        AssertArrives(false, _bench.Hosts.Client, ClientOf(Vip), _bench.Hosts.Node, Vip);
    }

    [NeedsBench]
    public void Other_programs_get_the_first_tc_priorities_and_do_not_overtake_the_filter_by_default()
    {
        const string accept = "protocol ip bpf bytecode '1,6 0 0 4294967295'";
        _bench.SetVips();
        _bench.Remember();
        _bench.InNode($"tc qdisc add dev eth0 clsact; tc filter add dev eth0 ingress prio 4 {accept}");
        _bench.NewGate(tcx: false).Install(Plan(Vips));
        _bench.InNode($"nft flush ruleset; tc filter add dev eth0 egress {accept}");
        AssertArrives(false, _bench.Hosts.Client, ClientOf(Vip), _bench.Hosts.Node, Vip);
        AssertArrives(false, _bench.Hosts.Node, Vip, _bench.Hosts.Client, ClientOf(Vip));
        _bench.InNode($"for hook in ingress egress; do for p in 1 2; do tc filter add dev eth0 $hook prio $p {accept}; done; done");
        Assert.Contains("pref 1 ", _bench.InNode("tc filter show dev eth0 egress"), StringComparison.Ordinal);
    }

    [NeedsBench]
    public void The_first_installation_leaves_most_of_many_interfaces_to_the_repair()
    {
        _bench.InNode("for i in $(seq 20); do echo link add a$i type veth peer name b$i; done | ip -batch -");
        var gate = _bench.NewGate(tcx: false);
        gate.Install(new GatePlan(new Dictionary<IPAddress, string?> { [Vip] = "a20" }, []));
        Assert.Contains("clusterportal", _bench.InNode("tc filter show dev a20 egress"), StringComparison.Ordinal);
        Assert.Empty(_bench.InNode("tc filter show dev a19 egress"));
        Assert.Null(gate.Repair());
        Assert.Contains("clusterportal", _bench.InNode("tc filter show dev a19 egress"), StringComparison.Ordinal);
    }

    [NeedsBench]
    public void Every_interface_is_guarded_for_as_long_as_many_ipv6_vips_stay_set()
    {
        _bench.SetVips();
        _bench.InNode("ip link add link eth0 name second address 02:99:00:00:00:11 up type macvlan mode bridge");
        _bench.Remember("02:99:00:00:00:11");
        AssertArrives(true, _bench.Hosts.Client, ClientOf(Vip6), _bench.Hosts.Node, Vip6);
        var gate = _bench.NewGate();
        gate.Adopt([Vip6], In(TimeSpan.FromSeconds(-6)));
        gate.Install(Plan([Vip6, .. Enumerable.Range(1, 2_000).Select(i => IPAddress.Parse($"fd97::{i:x}"))]));
        _bench.InNode("nft flush ruleset");
        AssertArrives(false, _bench.Hosts.Client, ClientOf(Vip6), _bench.Hosts.Node, Vip6);
    }

    /// <summary>The limit and the remedy that docs/dev/protocol.md gives.</summary>
    [NeedsBench]
    public void A_macvlan_container_replies_from_the_vip_once_the_host_has_it_on_its_loopback()
    {
        _bench.AddFar();
        _bench.InNode($"ip link add link eth0 name inner netns {_bench.Hosts.NodeName}f type macvlan mode bridge");
        _bench.InFar($"ip link set inner up; ip addr add 10.99.0.3/24 dev inner; ip addr add {Vip}/32 dev lo;"
            + $"ip neigh replace {ClientOf(Vip)} lladdr 02:99:00:00:00:02 dev inner nud permanent");
        var gate = _bench.NewGate();
        gate.Install(Plan(Vips));
        AssertArrives(false, _bench.Far, Vip, _bench.Hosts.Client, ClientOf(Vip));
        _bench.InNode($"ip addr add {Vip}/32 dev lo");
        gate.Repair();
        AssertArrives(true, _bench.Far, Vip, _bench.Hosts.Client, ClientOf(Vip));
    }

    /// <summary>The remedy that docs/dev/protocol.md gives.</summary>
    [NeedsBench]
    public void A_real_server_bridges_packets_for_the_vip_without_bridge_netfilter()
    {
        _bench.AddFar();
        _bench.InFar($"ip addr add {Vip}/24 dev eth0");
        _bench.InNode("ip link add br0 up type bridge; ip addr flush dev eth0; ip link set eth0 master br0;"
            + $"ip link set eth1 master br0; ip addr add 10.99.0.1/24 dev br0; ip addr add {Vip}/32 dev lo");
        _bench.NewGate().Install(Plan(Vips));
        _bench.InNode("sysctl -eqw net.bridge.bridge-nf-call-iptables=0");
        AssertArrives(true, _bench.Hosts.Client, ClientOf(Vip), _bench.Far, Vip);
    }

    public void Dispose()
    {
        _bench.Dispose();
        File.Delete(_file);
    }
}
