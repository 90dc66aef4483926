using System.Buffers.Binary;
using System.Net;
using ClusterPortal.Agent.Linux.Tests.Contract;
using ClusterPortal.Agent.Linux.Time;
using static ClusterPortal.Agent.Linux.Tests.Contract.GateContract;
using static ClusterPortal.Agent.Linux.Tests.Gate.GateBench;

namespace ClusterPortal.Agent.Linux.Tests.Gate;

/// <summary>The real filter beside other programs, other processes of the agent, and a process that is held up.</summary>
[Trait("Proves", "safety")]
[Trait("Suite", "extended")]
public sealed class LinuxGateHostTests : IDisposable
{
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(500);

    private readonly GateBench _bench = new();
    private readonly string _file = Path.GetTempFileName();

    public LinuxGateHostTests() => _bench.SetVips();

    [NeedsBench]
    public async Task Renewing_and_installing_again_lose_no_packet()
    {
        const int packets = 1000;
        const int mostPackets = 20_000_000; // a busy machine may start the renewals late
        var gate = Installed();
        gate.Open([Vip], Long);
        using var server = Bind(_bench.Hosts.Node, Vip);
        using var client = Bind(_bench.Hosts.Client, ClientOf(Vip));
        using var done = new CancellationTokenSource();
        var renewals = 0;
        var renewing = Task.Run(() =>
        {
            while (!done.IsCancellationRequested)
            {
                Assert.True(gate.Renew(Long));
                if (++renewals % 5 == 0)
                    Assert.True(gate.Open([Vip], Long)); // renews as well, and waits for it
                if (renewals % 10 == 0)
                    gate.Install(Plan(renewals % 20 == 0 ? [Vip] : Vips));
            }
        });
        var packet = new byte[4];
        for (var i = 0; i < packets || (Volatile.Read(ref renewals) <= 200 && !renewing.IsCompleted && i < mostPackets); i++)
        {
            BinaryPrimitives.WriteInt32BigEndian(packet, i);
            client.SendTo(packet, server.LocalEndPoint!);
            server.Receive(packet);
            Assert.Equal(i, BinaryPrimitives.ReadInt32BigEndian(packet));
        }

        await done.CancelAsync();
        await renewing;
        Assert.True(renewals > 200, $"{renewals} renewals");
    }

    [NeedsBench]
    public void Thousands_of_vips_open_and_close_together_and_a_renewal_allocates_nothing()
    {
        var many = Enumerable.Range(0, 1_500).SelectMany(i => (string[])[$"10.97.{i / 250}.{i % 250}", $"fd97::{i:x}"])
            .Select(IPAddress.Parse).Concat(Vips).ToList();
        var gate = _bench.NewGate();
        gate.Install(Plan(many));
        Assert.True(gate.Open(many, Long) && gate.Renew(Long));
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < 100; i++)
            gate.Renew(Long);
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
        _bench.InNode("nft flush ruleset");
        Assert.NotNull(gate.Repair());
        Assert.Contains("fd97::5db", _bench.InNode("nft list set inet clusterportal open6"), StringComparison.Ordinal);
        Assert.All(Vips, _bench.WaitUntilClaimed);
        gate.Close(many);
        Assert.All(Vips, vip => Assert.False(_bench.Claimed(vip)));
    }

    [NeedsBench]
    public void A_new_lease_does_not_reopen_the_many_vips_that_were_just_closed()
    {
        var many = Enumerable.Range(1, 100).Select(i => IPAddress.Parse($"10.97.0.{i}")).Concat(Vips).ToList();
        var gate = _bench.NewGate(bpf: false);
        gate.Install(Plan(many));
        foreach (var reopened in (IPAddress[][])[[], [many[0]], [many[1]], [many[2]]])
        {
            Assert.True(gate.Open(many, Long));
            Assert.All(Vips, _bench.WaitUntilClaimed);
            gate.Close(many);
            Assert.True(reopened.Length == 0 || gate.Open(reopened, Long));
            Assert.All(Vips, vip => Assert.False(_bench.Claimed(vip)));
        }
    }

    [NeedsBench]
    public void Staged_vips_stay_closed_until_they_are_opened_themselves()
    {
        var other = IPAddress.Parse("10.97.0.1");
        var gate = _bench.NewGate(bpf: false);
        gate.Install(Plan([other, .. Vips]));
        Assert.True(gate.Open([other], Long));
        Action[] steps =
        [
            () => gate.Stage(Vips),
            () => gate.Close([other]), // its lease keeps running
            () => gate.Stage(Vips),
            () => Assert.Contains(Vip.ToString(), _bench.InNode("nft list set inet clusterportal open4"), StringComparison.Ordinal),
            () => Assert.True(gate.Renew(Long)),
            () => Assert.True(gate.Open([other], Long)),
        ];
        foreach (var step in steps)
        {
            step();
            Assert.All(Vips, vip => Assert.False(_bench.Claimed(vip)));
        }
    }

    [NeedsBench]
    public void Staged_vips_open_also_after_a_firewall_reload()
    {
        var gate = Installed(bpf: false);
        foreach (var (command, repairs) in ((string, bool)[])[("true", false), ("nft flush ruleset", true), ("nft flush ruleset", false)])
        {
            gate.Stage(Vips);
            _bench.InNode(command);
            Assert.True(!repairs || gate.Repair() is not null);
            Assert.True(gate.Open(Vips, Long));
            Assert.All(Vips, _bench.WaitUntilClaimed);
            gate.Close(Vips);
            Assert.All(Vips, vip => Assert.False(_bench.Claimed(vip)));
        }
    }

    [NeedsBench]
    public void Every_change_by_another_program_is_undone()
    {
        var gate = Installed(bpf: false);
        gate.Open([Vip], Long);
        var installed = _bench.InNode("nft -s list ruleset | grep -v timeout");
        foreach (var change in (string[])[
            "flush ruleset", "delete table inet clusterportal", "delete table arp clusterportal", "flush table inet clusterportal",
            "flush chain arp clusterportal output", "flush set inet clusterportal lease", "flush set inet clusterportal held6",
            "add element inet clusterportal open6 { fd99::50 }", "insert rule inet clusterportal output accept",
            "add table inet clusterportal { flags dormant; }", "add table netdev clusterportal"])
        {
            _bench.InNode($"nft '{change}'");
            Assert.True(gate.Repair() is not null, change);
            Assert.Equal(installed, _bench.InNode("nft -s list ruleset | grep -v timeout"));
        }

        _bench.WaitUntilClaimed(Vip);
        _bench.InNode("nft 'add table inet mine; add chain inet mine c; delete table inet mine'");
        Assert.Null(gate.Repair());
    }

    [NeedsBench]
    public void A_saved_rule_set_loads_without_the_interfaces_and_revives_no_lease()
    {
        var gate = _bench.NewGate();
        _bench.InNode("ip addr add 10.99.0.51/32 dev lo; nft add table inet mine");
        gate.Install(Plan([.. Vips, IPAddress.Parse("10.99.0.51")]) with { Directors = [TwoHosts.ClientHardware] });
        gate.Open(Vips, Long);
        _bench.InNode($"(echo flush ruleset; nft list ruleset) >{_file}; unshare --net nft -f {_file}; nft -f {_file}");
        Assert.All(Vips, _bench.WaitUntilClaimed);
        Assert.Equal(_bench.InNode($"tail -n +2 {_file} | grep -v timeout"), _bench.InNode("nft list ruleset | grep -v timeout"));

        var end = In(Short);
        gate.Open(Vips, end);
        _bench.PassUntil(end);
        _bench.InNode($"nft -f {_file}");
        Assert.All(Vips, vip => Assert.False(_bench.Claimed(vip)));
        gate.Repair();
        Assert.DoesNotContain("expires", _bench.InNode("nft list ruleset"), StringComparison.Ordinal);
        Assert.Contains("table inet mine", _bench.InNode("nft list tables"), StringComparison.Ordinal);
    }

    [NeedsBench]
    public void The_patterns_of_any_vips_are_saved_and_loaded_unchanged()
    {
        var gate = _bench.NewGate(bpf: false);
        _bench.Remember();
        foreach (var (first, count) in ((int, int)[])[(1, 3), (50, 1_000), (0, 256), (48, 8), (4_000, 5)])
        {
            var others = Enumerable.Range(first, count).SelectMany(i => (string[])[$"10.99.{i}", $"fd99::{i:x}"]).Select(IPAddress.Parse);
            gate.Install(Plan(others.Union(Vips)));
            var saved = _bench.InNode($"nft list ruleset >{_file}; grep _check {_file}");
            Assert.Equal(saved, _bench.InNode($"nft flush ruleset; nft -f {_file}; nft list ruleset | grep _check"));
            Assert.All(Vips, vip => AssertArrives(false, _bench.Hosts.Client, ClientOf(vip), _bench.Hosts.Node, vip));
        }
    }

    [NeedsBench]
    public void An_owner_of_all_vips_skips_the_check_until_its_shortened_lease_ends()
    {
        foreach (var left in (TimeSpan[])[Short, TimeSpan.Zero])
        {
            var gate = Installed(bpf: false);
            _bench.Remember();
            Assert.All(Vips, vip => Assert.True(gate.Open([vip], Long)));
            _bench.InNode("nft insert rule inet clusterportal input_check drop");
            Assert.All(Vips, vip => AssertArrives(true, _bench.Hosts.Client, ClientOf(vip), _bench.Hosts.Node, vip));
            gate.Repair();
            gate.Renew(In(left));
            Wait.Until(() => !_bench.InNode("nft list set inet clusterportal lease").Contains("expires", StringComparison.Ordinal),
                () => "the lease has not ended");
            Assert.All(Vips, vip => AssertArrives(false, _bench.Hosts.Client, ClientOf(vip), _bench.Hosts.Node, vip));
        }
    }

    [NeedsBench]
    public void Iptables_saves_and_restores_its_rules_beside_the_filter()
    {
        var gate = Installed();
        gate.Open([Vip], Long);
        foreach (var iptables in (string[])["iptables-nft", "iptables-legacy"])
        {
            _bench.InNode($"{iptables} -w -A INPUT -p tcp --dport 9 -j ACCEPT; {iptables}-save >{_file}; {iptables}-restore -w <{_file}");
            Assert.Contains("--dport 9", _bench.InNode($"{iptables}-save"), StringComparison.Ordinal);
            Assert.Null(gate.Repair());
        }

        _bench.WaitUntilClaimed(Vip);
        Assert.False(_bench.Claimed(Vip6));
    }

    [NeedsBench]
    public void Other_tc_filters_stay_and_nothing_of_the_filter_is_left()
    {
        _bench.AddFar();
        var bare = _bench.InNode("tc qdisc show dev eth1");
        _bench.InNode("tc qdisc add dev eth0 clsact; tc filter add dev eth0 egress prio 1 protocol ip bpf bytecode '1,6 0 0 0'");
        var theirs = _bench.InNode("tc filter show dev eth0 egress");
        var gate = _bench.NewGate(tcx: false);
        gate.Install(Plan(Vips));
        Assert.Null(gate.Limitation);
        _bench.InNode("tc qdisc del dev eth1 clsact");
        Assert.Contains("eth1", gate.Repair()?.ToString(), StringComparison.Ordinal);
        Assert.Contains("clusterportal", _bench.InNode("tc filter show dev eth1 egress"), StringComparison.Ordinal);

        gate.Remove();
        Assert.Equal(theirs, _bench.InNode("tc filter show dev eth0 egress; tc filter show dev eth0 ingress; nft list ruleset"));
        Assert.Equal(bare, _bench.InNode("tc qdisc show dev eth1"));

        _bench.InNode("tc qdisc add dev eth1 ingress");
        gate.Install(Plan(Vips));
        Assert.Contains("eth1", gate.Limitation, StringComparison.Ordinal);
        Assert.Empty(_bench.InNode("tc filter show dev eth1 parent ffff:"));
    }

    [NeedsBench]
    public void The_next_process_replaces_what_the_last_one_left()
    {
        foreach (var bpf in (bool[])[true, false])
        {
            var last = Installed();
            var end = In(Short);
            last.Open([Vip], end);
            last.Release();
            _bench.InNode("nft 'add table netdev clusterportal;"
                + "add chain netdev clusterportal in-eth0 { type filter hook ingress device eth0 priority -500; };"
                + $"add rule netdev clusterportal in-eth0 arp daddr ip {Vip} drop'");
            var next = _bench.NewGate(bpf);
            next.Adopt([Vip], Long);
            next.Install(Plan(Vips));
            Assert.Null(next.Repair());
            _bench.PassUntil(end);
            _bench.WaitUntilClaimed(Vip);
            Assert.False(_bench.Claimed(Vip6));
        }
    }

    [NeedsBench]
    public void The_next_process_opens_only_the_vips_that_it_adopted()
    {
        var last = Installed(bpf: false);
        _bench.Remember();
        last.Open([Vip], Long);
        last.Release();
        var next = _bench.NewGate(bpf: false);
        next.Adopt([Vip], Long);
        foreach (var step in (Action[])[() => next.Open([Vip], Long), () => next.Install(Plan(Vips))])
        {
            step();
            Assert.All(Vips, vip => AssertArrives(vip.Equals(Vip), _bench.Hosts.Client, ClientOf(vip), _bench.Hosts.Node, vip));
        }
    }

    [NeedsBench]
    public void Closing_all_of_many_vips_stops_their_packets_and_staging_lets_none_pass()
    {
        IPAddress[] all = [.. Vips, .. Enumerable.Range(1, 100).Select(i => IPAddress.Parse($"10.97.0.{i}"))];
        var gate = Installed(bpf: false);
        _bench.Remember();
        gate.Install(Plan(all));
        (Action Step, bool Open)[] steps =
        [
            (() => gate.Open(all, Long), true), (() => gate.Close(all), false),
            (() => gate.Stage(all), false), (() => gate.Open(all, Long), true), (() => gate.Close(all), false),
            (() => gate.Stage(all[2..]), false), (() => gate.Open(all[2..], Long), false),
        ];
        foreach (var (step, open) in steps)
        {
            step();
            Assert.All(Vips, vip => AssertArrives(open, _bench.Hosts.Client, ClientOf(vip), _bench.Hosts.Node, vip));
        }
    }

    /// <summary>The clock is read, the process stands still, and the kernel gets a timeout that would end after the lease.</summary>
    [NeedsBench]
    public void A_timeout_that_came_late_does_not_outlast_the_lease()
    {
        var stallAt = 0;
        long end = 0;
        var gate = _bench.NewGate(bpf: false, clock: () =>
        {
            var now = BootClock.Ticks;
            if (--stallAt == 0)
                _bench.PassUntil(end);
            return now;
        });
        gate.Install(Plan(Vips));
        foreach (var flushed in (bool[])[false, true])
        {
            for (var reading = 1; reading <= 3; reading++)
            {
                gate.Open([Vip], Long);
                _bench.InNode(flushed ? "nft flush ruleset" : "true");
                (end, stallAt) = (In(Short), reading);
                gate.Open([Vip], end); // renews as well, and waits for it
                _bench.PassUntil(end);
                Assert.False(_bench.Claimed(Vip));
                gate.Close([Vip]);
            }
        }
    }

    [NeedsBench]
    public void A_process_that_is_always_slow_keeps_its_lease()
    {
        var gate = _bench.NewGate(bpf: false, clock: () =>
        {
            var now = BootClock.Ticks;
            _bench.PassUntil(now);
            return now;
        });
        gate.Install(Plan(Vips));
        Assert.True(gate.Open([Vip], Long));
        Assert.True(gate.Open([Vip], Long));
        _bench.WaitUntilClaimed(Vip);
    }

    /// <summary>As while another program loads a very large rule set.</summary>
    [NeedsBench]
    public void A_renewal_does_not_wait_for_nftables()
    {
        using var stuck = new ManualResetEventSlim();
        using var free = new ManualResetEventSlim();
        var gate = _bench.NewGate(clock: () =>
        {
            if (Thread.CurrentThread.Name == "lease" && !free.IsSet)
            {
                stuck.Set();
                free.Wait(TimeSpan.FromMinutes(1));
            }

            return BootClock.Ticks;
        });
        gate.Install(Plan(Vips));
        var end = In(Short * 4);
        Assert.True(gate.Open(Vips, end) && gate.Renew(Long));
        Assert.True(stuck.Wait(TimeSpan.FromMinutes(1)));
        _bench.PassUntil(end);
        Assert.True(gate.Renew(Long));
        Assert.False(_bench.Claimed(Vip));
        free.Set();
        Assert.All(Vips, _bench.WaitUntilClaimed);
        gate.Release(); // its thread reads the clock no more
    }

    public void Dispose()
    {
        _bench.Dispose();
        File.Delete(_file);
    }

    private Linux.Gate.LinuxGate Installed(bool bpf = true)
    {
        var gate = _bench.NewGate(bpf);
        gate.Install(Plan(Vips));
        return gate;
    }
}
