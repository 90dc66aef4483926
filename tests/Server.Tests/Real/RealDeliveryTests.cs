using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Readiness;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

/// <summary>Operations and readiness when real agents start a VIP, but its traffic does not follow.</summary>
[Trait("Suite", "soak")]
public sealed class RealDeliveryTests(ITestOutputHelper output)
{
    [RootFact]
    public Task Move_and_standby_wait_for_the_attachment_or_fail_with_its_error() => RealCluster.TellAsync(output, async cluster =>
    {
        using var cloud = new TemporaryFolder();
        await File.WriteAllTextAsync(cloud["fault"], "[ $1 = check ] || sleep 8");
        await File.WriteAllTextAsync(cloud["api"], """
            cd "$(dirname "$0")"; host=$(ip -4 address show eth1 | grep -o 'inet 10.88.1..' | tail -c 2); [ $host = 1 ] || . ./fault
            if [ $1 = attach ]; then echo $host >target; else grep -q $host target || exit 3; fi
            """);
        (await cluster.PutAsync(With("/bin/sh", cloud["api"]))).Dispose();
        await cluster.WholeAsync();
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "b" });
        Assert.Equal("2\n", await File.ReadAllTextAsync(cloud["target"]));
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "a" });

        await File.WriteAllTextAsync(cloud["fault"], "[ $1 = check ] || { echo denied >&2; exit 1; }");
        await FailsAsync(OperationKind.Move, new { group = "vip", target = "b" });
        var back = await cluster.UntilAsync(s => RealCluster.Runs(s, "a") && File.ReadAllText(cloud["target"]) == "1\n", "a serves again");
        Assert.Contains(ReadinessCheck.Of(back, back.Topology).Risks, risk => risk is { Reason: ProblemCode.DeliveryFailed, Name: "a" });
        await FailsAsync(OperationKind.Standby, new { node = "a" });
        await cluster.DoAsync(OperationKind.Online, new { node = "a" });
        await cluster.UntilAsync(s => RealCluster.Runs(s, "a") && s.Problems!.All(p => p.Severity != ProblemSeverity.Critical), "a serves");

        Assert.NotEqual(OperationState.Done, (await cluster.EndedAsync(await cluster.ApplyAsync(With("/bin/sh", "-c", "exit 3")))).State);
        (await cluster.PutAsync(cluster.Topology)).Dispose();
        await cluster.WholeAsync();
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "a" });

        ClusterTopology With(params string[] attach)
        {
            var group = cluster.Topology.Groups[0];
            var vip = (IpResource)group.Resources[0] with { Attach = attach };
            return cluster.Topology with { Groups = [group with { Resources = [vip, group.Resources[1]] }, cluster.Topology.Groups[1]] };
        }

        async Task FailsAsync(string kind, object body) => Assert.Equal(
            "Traffic for vip cannot reach b: 10.88.0.50 is not attached: exit status 1: denied",
            (await cluster.EndedAsync((await cluster.BeginAsync(kind, body)).Id)).Error);
    });

    [RootFact]
    public void Move_and_standby_wait_for_the_announcement_or_fail_without_it()
    {
        using var cluster = new RoutedCluster(BgpDaemon.Bird);
        cluster.Start();
        cluster.WaitForService(1);
        cluster.Reconfigure(2, "s/export filter clusterportal/export where false/");
        var move = new ActionPlanner(new(OperationKind.Move, Group: "vip", Target: "node2"), Now()).Plan().Value!;
        cluster.Order(1, new Agent.Host.State.Control.ControlRequest("move", Group: "vip", Target: "node2"));
        Assert.Contains("cannot reach node2: the routing daemon does not export", $"{End(move)}", StringComparison.Ordinal);
        cluster.WaitForService(1);

        var standby = new ActionPlanner(new(OperationKind.Standby, "node1"), Now()).Plan().Value!;
        cluster.Order(1, "standby");
        Assert.Null(End(standby));
        Assert.True(cluster.Serves(3));

        ClusterStatus Now() => cluster.Nodes.Aggregate(Pictures.Healthy(Examples.Read("routed-vip"), "node1"), (status, host) =>
            status.With($"node{host}", sample => cluster.Report(host) with { At = sample.At, Observations = [] }));

        Sentence? End(ActionPlan plan)
        {
            Sentence? failure = null;
            cluster.Until(() => Now() is var now && ((failure = plan.Failure(now)) is not null || plan.WaitsFor(now) is null), "no end");
            return failure;
        }
    }
}
