using System.Net.Http.Json;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>Each simulated failure then happens to real agents, and must stop exactly the groups it named.</summary>
[Trait("Suite", "soak")]
public sealed class RealReadinessTests(ITestOutputHelper output)
{
    private const int ServiceNetwork = 0;
    private const int HeartbeatNetwork = 1;

    [RootFact]
    public Task Real_failures_stop_the_groups_that_were_predicted() => RealCluster.TellAsync(output, async cluster =>
    {
        var lab = cluster.Network;
        await FailAsync(cluster, "direct", ["job", "vip"], () => Cables(lab, host => lab.Unplug(host, HeartbeatNetwork)));
        Cables(lab, host => lab.Plug(host, HeartbeatNetwork));
        await RestoreAsync(cluster);

        var second = new HeartbeatPath { Name = "lan", Kind = PathKind.Broadcast, Interface = $"eth{ServiceNetwork}" };
        (await cluster.PutAsync(cluster.Topology with { Paths = [.. cluster.Topology.Paths, second] })).Dispose();
        await RestoreAsync(cluster, paths: 2);
        await FailAsync(cluster, "direct", [], () => Cables(lab, host => lab.Unplug(host, HeartbeatNetwork)));
        Cables(lab, host => lab.Plug(host, HeartbeatNetwork));
        await RestoreAsync(cluster, paths: 2);

        // Nothing can fence a, so its program must not start on b, while its address may.
        foreach (var (node, host, stopped) in new (string, int, string[])[] { ("c", 3, []), ("a", 1, ["job"]) })
        {
            await FailAsync(cluster, node, stopped, () => lab.Isolate(host));
            lab.Rejoin(host);
            await RestoreAsync(cluster, paths: 2);
        }
    });

    private static void Cables(TestNetwork lab, Action<int> change) => lab.Hosts.ToList().ForEach(change);

    private static async Task FailAsync(RealCluster cluster, string name, string[] stopped, Action fail)
    {
        await Wait.UntilAsync(
            async () => await cluster.Api.GetFromJsonAsync<FailoverReadiness>("clusters/real/readiness") is { Stopped.Count: 0 } readiness
                && readiness.Risks.Where(r => r.Name == name).SelectMany(r => r.Affected)
                    .Order(StringComparer.Ordinal).SequenceEqual(stopped),
            $"the loss of {name} is predicted to stop [{string.Join(", ", stopped)}]");
        fail();
        await cluster.UntilAsync(
            status =>
            {
                var others = status.Nodes.Where(n => n.Name != name).Select(n => n.Report!).ToList();
                return others.TrueForAll(r => HasNoticed(r, name)) && cluster.Topology.Groups.All(group =>
                    stopped.Contains(group.Name, StringComparer.Ordinal)
                        ? !others.Exists(r => RealCluster.Runs(status, r.Node, group.Name))
                            && others.SelectMany(r => r.Placement).Any(p => p.Group == group.Name && p.Remedies.Count > 0)
                        : others.Count(r => RealCluster.Runs(status, r.Node, group.Name)) == 1);
            },
            $"without {name} only [{string.Join(", ", stopped)}] wait for an operator");
    }

    private static bool HasNoticed(NodeReport report, string lost) =>
        report.Peers.All(peer => (peer.Node != lost || !peer.Up) && peer.Paths.All(p => p.Path != lost || p.State == PathState.Down));

    /// <summary>Every path works, and a runs both groups.</summary>
    private static async Task RestoreAsync(RealCluster cluster, int paths = 1)
    {
        await cluster.WholeAsync();
        await cluster.UntilAsync(
            s => s.Nodes.SelectMany(n => n.Report!.Peers).All(p => p.Paths.Count(path => path.State == PathState.Up) == paths),
            "all paths are up");
        foreach (var group in cluster.Topology.Groups.Select(g => g.Name))
        {
            var status = await cluster.UntilAsync(s => RealCluster.Runs(s, "a", group) || RealCluster.Runs(s, "b", group), $"{group} runs");
            if (RealCluster.Runs(status, "a", group))
                continue;
            await cluster.DoAsync(OperationKind.Move, new { group, target = "a" });
            await cluster.DoAsync(OperationKind.Release, new { group });
        }
    }
}
