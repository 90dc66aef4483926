using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Standalone;

/// <summary>A node of a pair that cannot hear its peer leaves a served VIP alone.</summary>
public sealed class LoneNodeTests(ITestOutputHelper output)
{
    [RootFact]
    public void A_standby_whose_address_changes_waits_until_the_owner_dies() => ChangeAddress(ipv6: false);

    [RootFact]
    [Trait("Suite", "soak")]
    public void So_does_one_whose_IPv6_address_changes() => ChangeAddress(ipv6: true);

    [Theory]
    [Trait("Suite", "soak")]
    [InlineData(false)]
    [InlineData(true)]
    public void A_clone_of_the_owner_waits_and_can_join(bool ipv6)
    {
        using var pair = new ServingPair(ipv6);
        pair.Form();
        pair.Kill(2);
        pair.Run(2, $"rm -r {pair.StateOf(2)}; cp -a {pair.StateOf(1)} {pair.StateOf(2)}");
        pair.Start(2);

        var status = AssertWaits(pair, 2, "may be its clone");
        Assert.Contains("join --replace", status);
        Assert.DoesNotContain("hostnamectl", status);
        Rejoin(pair, 2);
    }

    [Theory]
    [Trait("Suite", "soak")]
    [InlineData(false)]
    [InlineData(true)]
    public void Init_on_both_nodes_gives_one_owner(bool ipv6)
    {
        using var pair = new ServingPair(ipv6);
        pair.Init(1);
        pair.Init(2);
        pair.Start(1);
        pair.Until(() => pair.TryReport(1)?.UptimeMs > 2_000, "a does not start");
        pair.Start(2);
        AssertTwoClusters(pair, later: 2);
    }

    [Theory]
    [Trait("Suite", "soak")]
    [InlineData(false)]
    [InlineData(true)]
    public void Init_on_a_reinstalled_node_is_told_to_join(bool ipv6)
    {
        using var pair = new ServingPair(ipv6);
        pair.Form();
        pair.Kill(1);
        output.WriteLine($"an ordinary failover takes {pair.WaitForServer(2).TotalSeconds:0.0} s");
        Directory.Delete(pair.StateOf(1), recursive: true);
        pair.Until(() => !pair.Holds(1), "the VIP does not expire");
        pair.Init(1);
        pair.Start(1);
        AssertTwoClusters(pair, later: 1);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_node_that_starts_behind_a_firewall_sees_the_owner_of_a_virtual_MAC()
    {
        using var pair = new ServingPair(ipv6: false);
        pair.Form();
        File.WriteAllText(pair.PathOf("edit.yaml"), Regex.Replace(pair.Command(1, "export"),
            "(?<indent> +)prefixLength: 24",
            "$0\n${indent}interface: eth0\n${indent}virtualMac: { address: '00:00:5e:00:01:33', device: vrrp51 }",
            RegexOptions.None, Wait.Patience));
        pair.Command(1, $"apply -f {pair.PathOf("edit.yaml")} --allow stop");
        pair.WaitForStatus(1, "on vrrp51: set");
        pair.Kill(2);
        pair.Block(2);
        pair.Start(2);

        AssertWaits(pair, 2, $"answers for {pair.Service}");
        pair.Kill(1);
        pair.WaitForServer(2);
    }

    [Theory]
    [Trait("Suite", "soak")]
    [InlineData(false, "", 10)]
    [InlineData(false, "10.88.0.0/24", 10)]
    [InlineData(true, "fd88::50", 30)]
    public void A_lone_boot_ends_in_spite_of_a_proxy(bool ipv6, string proxied, int seconds)
    {
        using var pair = new ServingPair(ipv6);
        pair.Init(1);
        pair.Start(1);
        pair.WaitForServer(1);
        pair.Kill(1);
        pair.Until(() => !pair.Holds(1), "the VIP does not expire");
        // Linux's own proxy ARP ignores probes, unlike that of some routers.
        pair.Run(3, proxied == "" ? "true" : !ipv6 ? $"ip route add local {proxied} dev lo"
            : "cd /proc/sys/net/ipv6; echo 1 | tee conf/all/forwarding conf/eth0/proxy_ndp; echo 0 > neigh/eth0/proxy_delay; "
                + $"ip neighbour add proxy {proxied} dev eth0");
        pair.Start(1);

        pair.WaitForServer(1);
        var uptime = pair.Report(1).UptimeMs / 1_000.0;
        output.WriteLine($"served {uptime:0.0} s after the start");
        Assert.InRange(uptime, seconds, seconds + 5);
    }

    private static void Rejoin(ServingPair pair, int host)
    {
        pair.Kill(host);
        pair.Join(host, "--replace");
        pair.Until(() => !pair.Ask(3 - host, "status").Contains("critical", StringComparison.Ordinal), "a problem stays");
        Assert.NotEqual(0, pair.Session());
    }

    private void ChangeAddress(bool ipv6)
    {
        using var pair = new ServingPair(ipv6);
        pair.Form();
        pair.Run(2, "echo 1 > /proc/sys/net/ipv4/conf/eth0/promote_secondaries; "
            + $"ip address add {pair.Address(22)}/{pair.Length} dev eth0; ip address delete {pair.Address(2)}/{pair.Length} dev eth0");

        AssertWaits(pair, 2, $"a is alive and answers for {pair.Service}");
        pair.Network.Isolate(1);
        output.WriteLine($"b has the client after {pair.WaitForServer(2).TotalSeconds:0.0} s");
    }

    private void AssertTwoClusters(ServingPair pair, int later)
    {
        foreach (var status in (string[])[AssertWaits(pair, later, "[other-cluster]"), pair.Ask(3 - later, "status")])
        {
            Assert.Contains("join --replace", status);
            Assert.DoesNotContain("is lost", status);
            Assert.DoesNotContain("remove the VIP", status);
        }

        Rejoin(pair, later);
    }

    private string AssertWaits(ServingPair pair, int host, string reason)
    {
        pair.Until(() => pair.TryReport(host) is { } report && (report.Groups.Any(group => group.State == GroupState.Started)
            || report.Placement.Any(plan => plan.WaitingFor is WaitReasons.Conditions or WaitReasons.NoCandidate)), "it does not decide");
        var (server, status) = (pair.Session(), pair.Ask(host, "status"));
        output.WriteLine(status);
        Assert.False(pair.Holds(host), "It has taken the VIP.");
        Assert.Equal(3 - host, server);
        Assert.Contains(reason, status);
        return status;
    }
}
