using ClusterPortal.Agent.Linux.Gate;
using ClusterPortal.Agent.Linux.Tests.Contract;
using ClusterPortal.Agent.Linux.Time;
using static ClusterPortal.Agent.Linux.Tests.Contract.GateContract;
using static ClusterPortal.Agent.Linux.Tests.Gate.GateBench;

namespace ClusterPortal.Agent.Linux.Tests.Gate;

/// <summary>The filter beside CNI plugins and traffic shapers, with tcx where the kernel has it, and with tc filters.</summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class LinuxGateNeighbourTests : IDisposable
{
    private static readonly bool HasTcx = TcxHooks.AreUsable();

    private readonly GateBench _bench = new();
    private TimeSpan _skipped;

    public LinuxGateNeighbourTests()
    {
        _bench.SetVips();
        _bench.Remember();
    }

    private string Node => _bench.Hosts.NodeName;

    private bool IsDormant => !_bench.InNode("nft list table inet clusterportal").Contains(" hook ", StringComparison.Ordinal);

    [NeedsBench]
    public void A_shaper_gets_its_ingress_qdisc_before_or_after_the_agent_and_the_filter_still_drops()
    {
        const string shape = "tc qdisc add dev eth0 ingress; tc filter add dev eth0 ingress protocol all bpf bytecode '1,6 0 0 4294967295'";
        _bench.InNode(shape);
        var gate = Installed();
        if (!HasTcx)
        {
            Assert.Contains("eth0", gate.Limitation, StringComparison.Ordinal);
            return;
        }

        _bench.InNode($"tc qdisc del dev eth0 ingress; {shape}");
        Assert.Null(gate.Repair());
        Assert.Null(gate.Limitation);
        AssertServedByEbpfAlone(false);
    }

    [NeedsBench]
    public void A_pod_gets_its_ingress_qdisc_and_without_tcx_the_conflict_is_reported()
    {
        foreach (var tcx in (bool[])[true, false])
        {
            var gate = Installed(tcx);
            _bench.InNode("ip link add pod up type veth peer name inner");
            gate.Repair();
            _bench.InNode("tc qdisc add dev pod ingress");
            gate.Repair();
            Assert.Null(gate.Limitation);
            _skipped += NewVeths.Settling;
            gate.Repair();
            Assert.Equal(!(tcx && HasTcx), gate.Limitation?.Contains("pod", StringComparison.Ordinal) == true);
            gate.Remove();
            _bench.InNode("ip link del pod");
        }
    }

    [NeedsBench]
    public void Without_tcx_nftables_guards_a_new_veth_until_it_has_its_filters()
    {
        var gate = Installed(tcx: false);
        Assert.True(gate.Open(Vips, Long + NewVeths.Settling.Ticks));
        _bench.AddFar();
        Settle(gate);
        Assert.False(IsDormant);
        _skipped += NewVeths.Settling;
        Settle(gate);
        Assert.Contains("clusterportal", _bench.InNode("tc filter show dev eth1 egress"), StringComparison.Ordinal);
        Assert.True(IsDormant);
    }

    [NeedsBench]
    public void An_interface_that_moves_into_a_container_filters_nothing_there()
    {
        _bench.AddFar();
        var gate = Installed();
        _bench.InNode("ip link add inner index 77 type veth peer name outer");
        gate.Repair();
        _bench.InNode($"ip link set inner netns {Node}f; ip link set outer netns {_bench.Hosts.ClientName}");
        gate.Repair();
        _bench.InClient($"ip link set outer up; ip route add {Vip} dev outer");
        _bench.InFar($"ip link set inner up; ip addr add {Vip}/24 dev inner");
        AssertArrives(true, _bench.Far, Vip, _bench.Hosts.Client, ClientOf(Vip));
    }

    [NeedsBench]
    public void A_program_that_comes_first_wakes_the_table_and_one_that_is_detached_returns()
    {
        var gate = Installed();
        Assert.True(gate.Open(Vips, Long));
        Settle(gate);
        Assert.True(IsDormant);
        TcxTool.RemoveFilter(Node, "eth0");
        Assert.Contains("eth0", gate.Repair()?.ToString(), StringComparison.Ordinal);

        var overtaken = TcxTool.TryAcceptAll(Node, "eth0");
        Settle(gate);
        Assert.Equal(!overtaken, IsDormant);
        gate.Remove();
        Assert.Equal(overtaken ? 1 : 0, TcxTool.CountPrograms(Node, "eth0"));
    }

    [NeedsBench]
    public void The_filter_outlives_its_process_and_any_later_one_replaces_or_removes_it()
    {
        foreach (var (lastTcx, nextTcx) in ((bool, bool)[])[(true, true), (true, false), (false, true)])
        {
            Installed(lastTcx).Dispose();
            AssertServedByEbpfAlone(false);
            var next = Installed(nextTcx);
            Assert.True(next.Open(Vips, Long));
            AssertServedByEbpfAlone(true);
            Assert.Equal(lastTcx && nextTcx && HasTcx ? 2 : 0, TcxTool.CountPrograms(Node, "eth0"));
            next.Close(Vips);
            next.Dispose();

            _bench.NewGate().Remove();
            AssertServedByEbpfAlone(true);
            Assert.DoesNotContain("clsact", _bench.InNode("tc qdisc"), StringComparison.Ordinal);
        }
    }

    public void Dispose() => _bench.Dispose();

    private LinuxGate Installed(bool tcx = true)
    {
        var gate = _bench.NewGate(clock: () => BootClock.Ticks + _skipped.Ticks, tcx: tcx);
        gate.Install(Plan(Vips));
        return gate;
    }

    private void Settle(LinuxGate gate)
    {
        gate.Repair();
        _skipped += Dormancy.Interval;
        gate.Repair();
    }

    private void AssertServedByEbpfAlone(bool served)
    {
        _bench.InNode("nft flush ruleset");
        foreach (var vip in Vips)
        {
            AssertArrives(served, _bench.Hosts.Client, ClientOf(vip), _bench.Hosts.Node, vip);
            AssertArrives(served, _bench.Hosts.Node, vip, _bench.Hosts.Client, ClientOf(vip));
        }
    }
}
