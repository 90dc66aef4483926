using System.Net.Http.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>Changes and moves of a VIP in front of a web server that runs on a and b all the time.</summary>
[Trait("Suite", "soak")]
public sealed class RealServedTests(ITestOutputHelper output)
{
    internal const string Firewall = "nft 'add table inet site; add chain inet site c { type filter hook input priority 0; }; "
        + "add rule inet site c tcp dport 80 drop'";

    private static readonly IpResource Vip = new() { Name = "ip", Address = "10.88.0.50" };
    private static readonly Group Web = new() { Name = "vip", Resources = [Vip], ClientCheck = new() { Port = 80, IntervalMs = 1_000 } };

    [RootFact]
    public async Task A_firewall_on_the_standby_is_in_the_plan_and_a_rollback_returns_the_VIP()
    {
        await using var cluster = new RealCluster();
        await StartAsync(cluster, "80");
        Assert.Equal(ImpactEffect.Move, await EffectOfStandbyAsync(cluster));
        cluster.Agents.Run(2, Firewall);
        Assert.Equal(OperationState.RolledBack, await TryAsync(cluster, Web with { Preferences = [new("b", 100)], PreferredOnly = true }));
        Assert.True(RealCluster.Runs(await cluster.UntilAsync(_ => true, "it answers"), "a"));
        await ServedAsync(cluster);

        Assert.Equal(ImpactEffect.Stop, await EffectOfStandbyAsync(cluster));
        using var strict = await cluster.Api.PostAsJsonAsync("clusters/real/actions/standby?allow=interruption", new { node = "a" });
        Assert.Contains("allow=interruption forbids", await strict.Content.ReadAsStringAsync());
        await cluster.BeginAsync(OperationKind.Standby, new { node = "a" });
    }

    [RootFact]
    public async Task An_address_or_a_port_that_does_not_answer_is_rolled_back()
    {
        await using var cluster = new RealCluster();
        await StartAsync(cluster, "10.88.0.50:80");
        Assert.Equal(ImpactEffect.Move, await EffectOfStandbyAsync(cluster));
        Assert.Equal(OperationState.RolledBack, await TryAsync(cluster, Web with { Resources = [Vip with { Address = "10.88.0.51" }] }));
        await ServedAsync(cluster);
        Assert.Equal(OperationState.RolledBack, await TryAsync(cluster, Web with { ClientCheck = new() { Port = 81 } }));
        await ServedAsync(cluster);
        Assert.Equal(OperationState.Done, await TryAsync(cluster, Web with { ClientCheck = null }));
    }

    [RootFact]
    public async Task Moves_new_VIPs_and_restarts_raise_no_alarm()
    {
        await using var cluster = new RealCluster();
        await StartAsync(cluster, "80");
        var (work, alarms) = (Task.Run(() => RoutineAsync(cluster)), new HashSet<string>(StringComparer.Ordinal));
        while (!work.IsCompleted)
        {
            var now = await cluster.UntilAsync(_ => true, "it answers");
            alarms.UnionWith(now.Problems!.Where(p => p.Severity == ProblemSeverity.Critical || p.Code == ProblemCode.PathDown)
                .Select(p => $"{p.Message} {string.Concat(p.Data)}"));
            await Task.Delay(10);
        }

        await work;
        Assert.True(alarms.Count == 0, string.Join('\n', alarms));
        Assert.Equal(OperationState.Done, await TryAsync(cluster, Web with { Resources = [Vip with { Address = "10.88.0.59" }] }));
    }

    internal static void Serve(AgentCluster hosts, string listen)
    {
        foreach (var host in (int[])[1, 2])
        {
            hosts.Run(host, "echo 1 >/proc/sys/net/ipv4/ip_nonlocal_bind; "
                + $"busybox httpd -p {listen} -h {Directory.CreateDirectory(hosts.PathOf("www")).FullName} >/dev/null 2>&1 </dev/null");
        }
    }

    private static async Task RoutineAsync(RealCluster cluster)
    {
        for (var i = 0; i < 6; i++)
            await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = i % 2 == 0 ? "b" : "a" });
        var grown = Web with { Resources = [Vip, new IpResource { Name = "second", Address = "10.88.0.51" }] };
        var added = new Group { Name = "other", Resources = [new IpResource { Name = "third", Address = "10.88.0.52" }] };
        (await cluster.PutAsync(cluster.Topology with { Groups = [grown, added] })).Dispose();
        await cluster.UntilAsync(s => s.Nodes.Sum(n => n.Report!.Addresses.Count(vip => vip.Set)) == 3, "the new VIPs are set");
        foreach (var host in (int[])[1, 2])
        {
            cluster.Agents.Command(host, "restart");
            await cluster.WholeAsync();
        }
    }

    private static async Task StartAsync(RealCluster cluster, string listen)
    {
        cluster.Topology = cluster.Topology with { Groups = [Web], VirtualServices = [] };
        Serve(cluster.Agents, listen);
        await cluster.StartAsync();
        await ServedAsync(cluster);
    }

    private static Task<ClusterStatus> ServedAsync(RealCluster cluster) => cluster.UntilAsync(
        s => s is { Served: [{ Evidence: >= ServedEvidence.Port }], Problems: [] }, "the VIP is served, without a problem or a pin");

    private async Task<string> EffectOfStandbyAsync(RealCluster cluster)
    {
        using var answer = await cluster.Api.PostAsJsonAsync("clusters/real/actions/standby?dryRun=true", new { node = "a" });
        var impact = Assert.Single((await answer.Content.ReadFromJsonAsync<TopologyPlan>())!.Impacts);
        output.WriteLine(impact.Message);
        return impact.Effect;
    }

    private async Task<OperationState> TryAsync(RealCluster cluster, Group group)
    {
        var ended = await cluster.EndedAsync(await cluster.ApplyAsync(cluster.Topology with { Groups = [group] }));
        output.WriteLine($"{ended.State} after {ended.EndedAt - ended.StartedAt}: {ended.Error} {string.Join(' ', ended.Findings)}");
        Assert.DoesNotContain("..", ended.Error ?? "");
        return ended.State;
    }
}
