using System.Net.Http.Json;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>Real nodes check a draft, and leave the addresses of others alone when it is applied all the same.</summary>
[Trait("Suite", "soak")]
public sealed class RealDraftTests(ITestOutputHelper output)
{
    private const int Client = 4;
    private const string ClientHardware = "02:88:00:00:00:04";

    [RootFact]
    public Task Nodes_name_what_a_draft_would_break_and_take_no_address_that_is_in_use() => RealCluster.TellAsync(output, async cluster =>
    {
        foreach (var host in (int[])[1, 2, Client])
            Run(cluster, host, $"ip address add fd88::{host}/64 dev eth0 nodad valid_lft 600 preferred_lft 600"); // as by DHCP
        foreach (var host in (int[])[1, 2])
            Run(cluster, host, "ip route add default via 10.88.0.4; ip -6 route add default via fd88::4");
        await PlanMistakesAsync(cluster);
        await ApplyTakenAddressesAsync(cluster);

        // To a node that joins late, the VIP is new and answered. Only the owner's report shows that it is the cluster's.
        var state = StateDirectory.Open(cluster.StateOf(2));
        cluster.KillAgent(2);
        await cluster.UntilAsync(s => !s.Nodes[1].Connected, "b is gone");
        state.WriteAcceptedVips([]);
        cluster.StartAgent(2);
        await Wait.UntilAsync(() => state.ReadAcceptedVips() is ["10.88.0.50"]);
    });

    private static async Task PlanMistakesAsync(RealCluster cluster)
    {
        var missing = Path.Combine(cluster.StateOf(1), "missing");
        Resource[] appended =
        [
            Vip("10.88.0.60", 24), Vip("fd88::60", 64), Vip("10.88.0.61", 24) with { Interface = "eht0" },
            Vip("10.88.0.1"), Vip("fd88::2"), Vip("10.88.0.4"), Vip("fd88::4"), Vip("10.88.0.62", 8), Vip("fd88::62", 16),
            new FilesystemResource { Name = "disk", Device = missing + "/disk", Directory = missing + "/mnt", FsType = "ext4" },
            new CommandResource { Name = "on-disk", Start = [missing + "/mnt/start"], Stop = ["/bin/true"] },
            new CommandResource { Name = "typo", Start = [missing + "/start"], Stop = [cluster.LogOf(1)] },
            new SystemdResource { Name = "unit", Unit = "no-such-unit" },
            new OcfResource { Name = "ocf", Provider = "no-such", Type = "agent" },
        ];
        var draft = Append(cluster.Topology, appended);
        var marker = Path.Combine(cluster.StateOf(1), "ran");
        NodeCondition[] conditions =
        [
            new ScriptCondition { Name = "good", Command = ["/usr/bin/touch", marker] },
            new ScriptCondition { Name = "bad", Command = [missing] },
        ];
        var many = Enumerable.Range(0, 1_000).Select(i => Vip($"10.78.{i / 250}.{(i % 250) + 1}") with { Interface = "eth0" });
        Run(cluster, Client, "ip address add 10.78.3.250/32 dev eth0");
        var plan = await PlanAsync(cluster, draft with
        {
            Groups = [draft.Groups[0], draft.Groups[1] with { Conditions = conditions }, new() { Name = "many", Resources = [.. many] }],
            Paths = [.. draft.Paths, new HeartbeatPath { Name = "lan", Kind = PathKind.Broadcast, Interface = "eht0" }],
        });

        var found = plan.Problems.Where(p => p.Message.StartsWith("On ", StringComparison.Ordinal) || p.Code == DraftFinding.AgentMissing);
        Assert.All(found, problem => Assert.Equal("warning", problem.Severity));
        string[] expected =
        [
            "/groups/0/resources/4/interface interface-missing On a, b, there is no interface eht0",
            "/groups/0/resources/5/address address-own On a, 10.88.0.1 is the node's own address on eth0",
            "/groups/0/resources/5/address address-in-use On b, another host (02:88:00:00:00:01) answers for 10.88.0.1",
            "/groups/0/resources/6/address address-own On b, fd88::2 is the node's own address on eth0",
            "/groups/0/resources/6/address address-in-use On a, another host (02:88:00:00:00:02) answers for fd88::2",
            $"/groups/0/resources/7/address address-in-use On a, b, another host ({ClientHardware}) answers for 10.88.0.4",
            $"/groups/0/resources/8/address address-in-use On a, b, another host ({ClientHardware}) answers for fd88::4",
            "/groups/0/resources/9/prefixLength route-shadowed On a, b, 10.0.0.0/8 would count as directly connected to eth0, "
                + "and no longer follow the route 0.0.0.0/0 via 10.88.0.4 dev eth0",
            "/groups/0/resources/10/prefixLength route-shadowed On a, b, fd88::/16 would count as directly connected to eth0, "
                + "and no longer follow the route ::/0 via fd88::4 dev eth0",
            $"/groups/0/resources/11/device program-missing On a, b, there is no device {missing}/disk",
            $"/groups/0/resources/11/directory program-missing On a, b, the mount point {missing}/mnt does not exist, "
                + "and the start would create it",
            $"/groups/0/resources/13 program-missing On a, b, there is no program {missing}/start",
            $"/groups/0/resources/13 program-missing On a, b, {cluster.LogOf(1)} is not executable",
            "/groups/0/resources/14/unit program-missing On a, b, systemd cannot load the unit no-such-unit.service",
            "/groups/0/resources/15/type agent-missing ocf:no-such:agent is not installed on a, b.",
            $"/groups/1/conditions/1/command program-missing On a, b, there is no program {missing}",
            $"/groups/2/resources/999/address address-in-use On a, b, another host ({ClientHardware}) answers for 10.78.3.250",
            "/paths/1/interface interface-missing On a, b, c, there is no interface eht0",
        ];
        Assert.Equal(
            expected.Order(StringComparer.Ordinal),
            found.Select(p => $"{p.Pointer} {p.Code} {p.Message.Split(". ")[0]}").Order(StringComparer.Ordinal));
        Assert.False(Path.Exists(marker) || Path.Exists(missing));
    }

    private static async Task ApplyTakenAddressesAsync(RealCluster cluster)
    {
        Run(cluster, Client, "ip address add 10.88.0.77/32 dev eth0");
        string[] taken = ["10.88.0.1", "fd88::1", "fd88::4"];
        var groups = taken.Select((address, i) =>
            new Group { Name = $"g{i}", Resources = [Vip(address, address.Contains(':') ? 64 : 24)] });
        var draft = Append(cluster.Topology, Vip("10.88.0.77", 24));
        (await cluster.PutAsync(draft with { Groups = [.. draft.Groups, .. groups] })).Dispose();
        await cluster.UntilAsync(
            s => s.Nodes.Take(2).All(n => n.Report!.Conditions.Count(c => c.RulesOut) == 4
                && n.Report.Warnings.Contains($"duplicate-address 10.88.0.77: {ClientHardware}")),
            "both directors refuse the four addresses");
        Assert.All(taken.Take(2), own => Run(cluster, Client, $"ping -c 1 -w 60 {own}"));
        Assert.All([1, 2], host => Assert.DoesNotMatch(@"10\.88\.0\.77|fd88::4/", Run(cluster, host, "ip address")));
        cluster.AssertUnharmed();

        // Released there, it is taken. The standby must not mistake the owner for another host.
        Run(cluster, Client, "ip address del 10.88.0.77/32 dev eth0");
        await cluster.UntilAsync(
            s => s.Nodes[0].Report!.Addresses.Any(a => a is { Address: "10.88.0.77", GateOpen: true })
                && !s.Nodes[1].Report!.Conditions.Any(c => c is { Group: "vip", RulesOut: true }),
            "a serves the released address, and b could");

        (await cluster.PutAsync(cluster.Topology)).Dispose();
        await Wait.UntilAsync(() => !Run(cluster, 1, "ip address").Contains("10.88.0.77", StringComparison.Ordinal));
        Assert.Contains("forever", Run(cluster, 1, "ip address show to 10.88.0.1"), StringComparison.Ordinal);
        Assert.Matches(@"valid_lft \d{3}sec", Run(cluster, 1, "ip address show to fd88::1"));
    }

    private static IpResource Vip(string address, int? prefix = null) =>
        new() { Name = "ip-" + address.Replace(':', '-'), Address = address, PrefixLength = prefix };

    private static ClusterTopology Append(ClusterTopology topology, params Resource[] resources) => topology with
    {
        Groups = [topology.Groups[0] with { Resources = [.. topology.Groups[0].Resources, .. resources] }, .. topology.Groups.Skip(1)],
    };

    private static string Run(RealCluster cluster, int host, string line) => Tool.InNamespace(cluster.Network.Host(host), line);

    private static async Task<TopologyPlan> PlanAsync(RealCluster cluster, ClusterTopology draft)
    {
        TopologyPlan plan = null!;
        await Wait.UntilAsync(
            async () =>
            {
                using var answer = await cluster.Api.PutAsync("clusters/real/topology?dryRun=true", PortalFixture.Json(draft));
                plan = (await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<TopologyPlan>())!;
                return !plan.Notes.Any(note => note.StartsWith("The change was", StringComparison.Ordinal));
            },
            () => $"not every node has checked the draft: {string.Join(' ', plan.Notes)}");
        Assert.Empty(plan.Problems.Where(p => p.Severity == "error").Select(p => p.Message));
        return plan;
    }
}
