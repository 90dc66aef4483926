using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>Real agents beside a firewall that is reloaded, judged by what the client sees.</summary>
[Trait("Proves", "safety")]
public sealed class VipFilterTests(ITestOutputHelper output)
{
    private static readonly LabPlan Quick = new(Hosts: 3, KeepaliveMs: 300, DeadtimeMs: 1_500);
    private static readonly string[] WithoutBpf = ["setpriv", "--bounding-set", "-bpf,-sys_admin"];

    [RootFact]
    public void Firewall_reloads_stop_and_move_nothing() => Tell(new LabPlan(Hosts: 3, KeepaliveMs: 100, DeadtimeMs: 10_000), Reload);

    [RootFact]
    [Trait("Suite", "extended")]
    public void Firewall_reloads_stop_and_move_nothing_without_ebpf() =>
        Tell(new LabPlan(Hosts: 3, KeepaliveMs: 100, DeadtimeMs: 10_000) { Wrapper = _ => WithoutBpf }, cluster =>
        {
            Reload(cluster);
            Assert.Contains("relies on nftables alone", File.ReadAllText(cluster.LogOf(1)), StringComparison.Ordinal);
        });

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_hung_or_killed_owner_stays_silent_after_a_firewall_reload() => Tell(Quick, cluster =>
    {
        cluster.WaitForOwner(1);
        WaitUntilDormant(cluster, 1);
        var saved = Path.Combine(cluster.StateOf(1), "saved.nft");
        On(cluster, 1, $"(echo flush ruleset; nft list ruleset) >{saved}");
        Tool.Signal(cluster[1], "STOP");
        On(cluster, 1, "nft flush ruleset");
        WaitForTakeover(cluster, from: 1, to: 2);
        On(cluster, 1, $"nft -f {saved}");
        WaitUntilGone(cluster, 1);
        Tool.Signal(cluster[1], "CONT");
        cluster.WaitForAll(1);

        var owner = cluster.WaitForAnyOwner();
        cluster.Kill(owner);
        On(cluster, owner, "nft flush ruleset");
        WaitForTakeover(cluster, owner, 3 - owner);
        WaitUntilGone(cluster, owner);
    });

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_hung_owner_answers_no_arp_through_a_card_that_came_later() => Tell(Quick, cluster =>
    {
        cluster.WaitForOwner(1);
        WaitUntilDormant(cluster, 1);
        Tool.Signal(cluster[1], "STOP");
        WaitForTakeover(cluster, from: 1, to: 2);
        On(cluster, 1, "sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.default.rp_filter=0;"
            + $"ip link add eth2 up type veth peer name n1e2 netns {cluster.Network.Switch};"
            + $"ip -n {cluster.Network.Switch} link set n1e2 master br0 up");
        WaitUntilGone(cluster, 1);
    });

    private static void Reload(LabCluster cluster)
    {
        // From before the first heartbeat until the VIP has been started.
        Wait.Until(() => FlushAll(cluster) && cluster.Owner is not null, () => "nobody answers while firewalls are reloaded");
        cluster.WaitForAll(1);
        cluster.WaitForOwner(1);
        cluster.Until(() => cluster.Events(1, "group-started").Count > 0, "the start is not logged");
        var closed = cluster.Told("gate-closed");
        for (var i = 0; i < 20; i++)
            FlushAll(cluster);
        WaitForFilters(cluster);

        // The standby's rules close the VIP.
        var saved = Path.Combine(cluster.StateOf(1), "saved.nft");
        foreach (var host in (int[])[1, 2])
        {
            On(cluster, host, $"nft add table inet mine; (echo flush ruleset; nft list ruleset) >{saved}");
            On(cluster, 1, $"nft -f {saved}");
            Wait.Until(() => On(cluster, 1, "nft list ruleset").Contains("expires", StringComparison.Ordinal),
                () => "the lease is not back");
            cluster.WaitForOwner(1);
        }

        Wait.Until(() => cluster.Told("gate-restored") > 0, () => "no event tells of the repair");
        Assert.Equal((closed, 0, 0), (cluster.Told("gate-closed"), cluster.Told("lease-lost"), cluster.Told("group-failed")));

        Tool.Signal(cluster[1], "TERM");
        cluster.WaitForOwner(2);
        Assert.True(cluster[1].WaitForExit(TimeSpan.FromMinutes(2)));
        Assert.Equal("table inet mine\n", On(cluster, 1, "nft list tables; tc qdisc show | grep clsact || true"));
        Assert.Equal(0, TcxTool.CountPrograms(cluster.Network.Host(1), "eth0"));
    }

    private static bool FlushAll(LabCluster cluster) =>
        cluster.Network.Hosts.All(host => On(cluster, host, "nft flush ruleset").Length == 0);

    private static void WaitForFilters(LabCluster cluster) => Wait.Until(
        () => ((int[])[1, 2]).All(host => On(cluster, host, "nft list tables").Contains("clusterportal", StringComparison.Ordinal)),
        () => "a director has no VIP filter");

    private static void WaitUntilDormant(LabCluster cluster, int host) =>
        cluster.Until(() => !On(cluster, host, "nft list table inet clusterportal").Contains(" hook ", StringComparison.Ordinal),
            $"the table of host {host} does not fall dormant");

    // While two answer there is no owner to wait for, but a fault to report.
    private static void WaitForTakeover(LabCluster cluster, int from, int to) =>
        Wait.Until(() => cluster.Owner == to || cluster.Observer.Doubles.Count > 0,
            () => $"host {to} does not take over from host {from}");

    private static void WaitUntilGone(LabCluster cluster, int host) =>
        Wait.Until(() => On(cluster, host, $"ip -o addr show to {AgentCluster.Vip}").Length == 0,
            () => $"the VIP stays on host {host}");

    private static string On(LabCluster cluster, int host, string script) =>
        cluster.Run(host, script);

    private void Tell(LabPlan plan, Action<LabCluster> story)
    {
        using var cluster = new LabCluster(plan);
        try
        {
            story(cluster);
        }
        catch
        {
            output.WriteLine(cluster.Logs());
            throw;
        }
    }
}
