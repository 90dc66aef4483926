using System.Diagnostics;
using ClusterPortal.Lab.Tests.Pair;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;
using static ClusterPortal.Lab.Tests.Pair.PairNetwork;

namespace ClusterPortal.Lab.Tests;

/// <summary>
/// The imported lvs-dr-pair with real agents and the kernel's IPVS, judged from the client. User-mode Linux has no VIP filter for a
/// firewall reload to remove, so that step is a real test only under <c>./portal lab -q</c>.
/// </summary>
[Trait("Suite", "extended")]
public sealed class PairTests(ITestOutputHelper output)
{
    /// <summary>
    /// Four agents share one emulated processor, which can stall for longer than the default deadtime. ha.cf's 30 s only add waiting.
    /// </summary>
    private static readonly Timing Patient = new() { KeepaliveMs = 1_000, WarntimeMs = 3_000, DeadtimeMs = 6_000, InitdeadMs = 120_000 };

    [Fact]
    public void The_pair_balances_through_a_firewall_reload_a_stopped_agent_and_a_power_loss()
    {
        using var network = new PairNetwork();
        using var agents = new PairAgents(network, PairAgents.Topology with { Timing = Patient });
        agents.WaitUntilWhole();
        Assert.Equal([network.Hosts[Master].Hardware], network.Hosts["client"].WhoHas(Vip));

        ReloadFirewalls(network, agents);
        StopAgent(network, agents);

        var before = agents.LogOf(Backup).Count;
        var clock = Stopwatch.StartNew();
        agents.PowerOff(Master);
        agents.Until(() => network.Lists(Backup, "web1"), "the backup directs");
        Assert.False(network.Lists(Backup, Master));
        agents.Until(() => network.Answering() == "lvs-backup web1 web2", "the three remaining servers answer");
        output.WriteLine($"served again within {clock.Elapsed.TotalSeconds:0.0} s of the power loss");
        Assert.Equal([network.Hosts[Backup].Hardware], network.Hosts["client"].WhoHas(Vip));
        agents.Until(() =>
            Told(agents, before, Backup, "check-failed", "after lvs-master was lost"), "the loss of the node fails its check");
        Assert.False(Told(agents, before, Backup, "server-added", Address(Master)), string.Join('\n', agents.Log));
    }

    private static void ReloadFirewalls(PairNetwork network, PairAgents agents)
    {
        var filtered = network.Hosts[Master].Kernel.Gate.Supported;
        agents.Until(() => Told(agents, 0, Master, "group-started", ""), "the start is logged");
        var before = agents.LogOf(Master).Count;
        for (var round = 0; round < (filtered ? 3 : 1); round++)
        {
            // What nftables.service runs. User-mode Linux lacks the file's inet family, so there only its first line is run.
            foreach (var director in (string[])[Master, Backup])
                network.Hosts[director].Run("nft", filtered ? ["-f", "/etc/nftables.conf"] : ["flush", "ruleset"]);
            Assert.DoesNotContain("nobody", network.Answering(), StringComparison.Ordinal);
            agents.Until(
                () => !filtered || network.Hosts[Master].Run("nft", "list", "ruleset").Contains(Vip, StringComparison.Ordinal),
                "the VIP filter is back");
        }

        Assert.Equal([network.Hosts[Master].Hardware], network.Hosts["client"].WhoHas(Vip));
        Assert.False(Told(agents, before, Master, "group-", ""), string.Join('\n', agents.Log));
    }

    private static void StopAgent(PairNetwork network, PairAgents agents)
    {
        agents.Kill("web2");
        agents.Until(() => agents.Status(Master).Contains("web2 DOWN", StringComparison.Ordinal), "the director misses web2");
        agents.Until(() => network.Answering() == "lvs-backup lvs-master web1 web2", "web2 serves without its agent");
        agents.Start("web2");
        agents.WaitUntilWhole();
    }

    private static bool Told(PairAgents agents, int since, string node, string kind, string detail) => agents.LogOf(node).Skip(since)
        .Any(line => line.Contains(" " + kind, StringComparison.Ordinal) && line.Contains(detail, StringComparison.Ordinal));
}
