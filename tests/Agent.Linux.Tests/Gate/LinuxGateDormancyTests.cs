using System.Net;
using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Agent.Linux.Tests.Contract;
using ClusterPortal.Agent.Linux.Time;
using static ClusterPortal.Agent.Linux.Tests.Contract.GateContract;
using static ClusterPortal.Agent.Linux.Tests.Gate.GateBench;

namespace ClusterPortal.Agent.Linux.Tests.Gate;

/// <summary>When the inet table has no hooks, and what clients see then. An agent hangs here by calling the filter no more.</summary>
/// <remarks>The programs are tc filters, which tc(8) can remove. <see cref="LinuxGateNeighbourTests"/> has the cases of tcx.</remarks>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class LinuxGateDormancyTests : IDisposable
{
    private const string SecondCard = "02:99:00:00:00:11";

    private static readonly IPAddress Other = IPAddress.Parse("10.99.0.51");

    private readonly GateBench _bench = new();
    private readonly TemporaryFolder _folder = new();
    private LinuxGate _gate;

    public LinuxGateDormancyTests()
    {
        _bench.SetVips();
        _bench.Remember();
        _gate = Owner(bpf: true);
    }

    private bool IsDormant => !_bench.InNode("nft list table inet clusterportal").Contains(" hook ", StringComparison.Ordinal);

    [NeedsBench]
    public void A_hung_owner_stays_silent_through_firewall_reloads()
    {
        Settle(dormant: true);
        AssertServed(true);
        _bench.InNode($"nft list ruleset >{_folder["saved"]}");
        HangUntilTheLeaseEnds();
        foreach (var reload in (string[])["true", "nft flush ruleset", $"nft -f {_folder["saved"]}"])
        {
            _bench.InNode(reload);
            AssertServed(false);
            Assert.All(Vips, vip => Assert.False(_bench.Claimed(vip)));
        }
    }

    [NeedsBench]
    public void An_interface_that_appears_or_loses_its_filters_before_a_hang_is_covered()
    {
        Settle(dormant: true);
        AddSecondCard();
        _bench.InNode("tc qdisc del dev eth0 clsact");
        Repair();
        Assert.True(IsDormant);
        AssertServed(true);
        HangUntilTheLeaseEnds();
        AssertServed(false);
    }

    /// <summary>The limit that docs/limits.md gives.</summary>
    [NeedsBench]
    public void An_interface_that_loses_its_filters_during_a_hang_passes_data_but_no_arp()
    {
        Settle(dormant: true);
        HangUntilTheLeaseEnds();
        _bench.InNode("tc qdisc del dev eth0 clsact");
        AssertServed(true);
        Assert.False(_bench.Claimed(Vip));
        Repair();
        AssertServed(false);
    }

    [NeedsBench]
    public void A_closed_vip_takes_no_packet_on_another_card_for_as_long_as_it_is_set()
    {
        AddSecondCard();
        Assert.True(_gate.Open([Other], Long));
        foreach (var reload in (string[])["true", "nft flush ruleset"])
        {
            Assert.True(_gate.Open(Vips, Long));
            Settle(dormant: true);
            AssertServed(true);
            _bench.InNode(reload);
            _gate.Close(Vips);
            AssertServed(false);
            Settle(dormant: false);
        }

        _bench.InNode($"ip addr del {Vip}/32 dev eth0; ip addr del {Vip6}/128 dev eth0");
        Settle(dormant: true);
        _gate.KeepAwake(isAdding: true);
        Settle(dormant: false); // the kernel is slow to add them
        _bench.SetVips();
        AssertServed(false);
        _gate.KeepAwake(isAdding: false);
        Settle(dormant: false);
        AssertServed(false);
    }

    [NeedsBench]
    public void An_interface_that_refuses_the_programs_wakes_the_table() =>
        AssertSilentDespite(() => _bench.InNode("tc qdisc del dev eth0 clsact; tc qdisc add dev eth0 ingress"));

    [NeedsBench]
    public void An_earlier_tc_filter_wakes_the_table() => AssertSilentDespite(() => AcceptAllAt(priority: 1));

    [NeedsBench]
    public void A_tc_filter_of_the_same_priority_wakes_the_table() => AssertSilentDespite(() => AcceptAllAt(priority: 7));

    [NeedsBench]
    public void A_later_tc_filter_leaves_the_table_dormant()
    {
        AcceptAllAt(priority: 8);
        Settle(dormant: true);
        HangUntilTheLeaseEnds();
        AssertServed(false);
    }

    [NeedsBench]
    public void A_tcx_program_wakes_the_table_where_the_kernel_has_tcx()
    {
        Settle(dormant: true);
        var attached = TcxTool.TryAcceptAll(_bench.Hosts.NodeName, "eth0");
        Assert.True(attached || Environment.OSVersion.Version < new Version(6, 6));
        Settle(dormant: !attached);
        HangUntilTheLeaseEnds();
        AssertServed(false);
    }

    [NeedsBench]
    public void The_table_is_awake_for_as_long_as_an_ipsec_policy_exists()
    {
        _bench.InNode($"ip xfrm policy add src {Vip} dir out tmpl src {NodeOf(Vip)} dst {ClientOf(Vip)} proto esp mode tunnel");
        Settle(dormant: false);
        _bench.InNode("ip xfrm policy flush");
        Settle(dormant: true);
    }

    [NeedsBench]
    public void A_next_process_without_ebpf_wakes_the_table() => AssertSilentDespite(() => _gate = Owner(bpf: false));

    [NeedsBench]
    public void A_guarded_port_a_real_servers_copy_and_a_vip_set_by_hand_each_wake_the_table()
    {
        (Action Cause, Action Undo)[] reasons =
        [
            (() => _gate.GuardPorts([9]), () => _gate.GuardPorts([])),
            (() => _bench.InNode($"ip addr add {Vip}/32 dev lo"), () => _bench.InNode($"ip addr del {Vip}/32 dev lo")),
            (() => _bench.InNode($"ip addr add {Other}/32 dev eth0"), () => _bench.InNode($"ip addr del {Other}/32 dev eth0")),
        ];
        foreach (var (cause, undo) in reasons)
        {
            Settle(dormant: true);
            cause();
            Settle(dormant: false);
            undo();
        }
    }

    [NeedsBench]
    public void A_saved_dormant_table_does_not_stay_on_a_standby()
    {
        Settle(dormant: true);
        _bench.InNode($"(echo flush ruleset; nft list ruleset) >{_folder["saved"]}");
        _gate.Close(Vips);
        _bench.InNode($"ip addr flush dev eth0 dynamic; nft -f {_folder["saved"]}");
        Settle(dormant: false);
    }

    /// <summary>The table's handle would change if the kernel refused either step, because the tables are then written anew.</summary>
    [NeedsBench]
    public void The_next_process_gets_the_same_table_with_all_its_hooks()
    {
        const string list = "nft -a list ruleset | grep ^table; nft list ruleset | grep -v timeout";
        var awake = _bench.InNode(list);
        Settle(dormant: true);
        _gate.Release();
        Assert.Equal(awake, _bench.InNode(list));
        AssertServed(true);
    }

    public void Dispose()
    {
        _bench.Dispose();
        _folder.Dispose();
    }

    private LinuxGate Owner(bool bpf)
    {
        var gate = _bench.NewGate(bpf, tcx: false);
        gate.Install(Plan([Other, .. Vips]));
        Assert.True(gate.Open(Vips, Long));
        return gate;
    }

    private void Repair() => _gate.Repair();

    private void Settle(bool dormant)
    {
        Repair();
        _bench.PassUntil(BootClock.Ticks + Dormancy.Interval.Ticks);
        Repair();
        Assert.Equal(dormant, IsDormant);
    }

    private void HangUntilTheLeaseEnds()
    {
        var end = In(TimeSpan.FromSeconds(1));
        _gate.Open(Vips, end); // renews, and waits for it
        _bench.PassUntil(end);
    }

    private void AssertSilentDespite(Action change)
    {
        Settle(dormant: true);
        change();
        Settle(dormant: false);
        AssertServed(true);
        HangUntilTheLeaseEnds();
        AssertServed(false);
    }

    private void AssertServed(bool served)
    {
        foreach (var vip in Vips)
        {
            AssertArrives(served, _bench.Hosts.Client, ClientOf(vip), _bench.Hosts.Node, vip);
            AssertArrives(served, _bench.Hosts.Node, vip, _bench.Hosts.Client, ClientOf(vip));
        }
    }

    private void AddSecondCard()
    {
        _bench.InNode("sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0;"
            + $"ip link add link eth0 name second address {SecondCard} up type macvlan mode bridge");
        _bench.Remember(SecondCard);
    }

    private void AcceptAllAt(int priority) =>
        _bench.InNode($"tc filter add dev eth0 ingress prio {priority} protocol all bpf bytecode '1,6 0 0 4294967295'");
}
