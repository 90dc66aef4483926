using ClusterPortal.Server.Tests.Alerting;
using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Server.Tests.Real;

[Trait("Suite", "soak")]
public sealed class RealAlertTests(ITestOutputHelper output)
{
    [RootFact]
    public Task A_dead_owner_is_one_failover_one_problem_and_its_end() => RealCluster.TellAsync(output, async cluster =>
    {
        await using var receiver = await Receiver.StartAsync();
        using var saved = await cluster.PutAsync(cluster.Topology with { Alerts = new() { Webhooks = [receiver.Url] } });
        saved.EnsureSuccessStatusCode();
        await cluster.WholeAsync();
        cluster.KillAgent(1);
        await receiver.ToldAsync("a is lost");
        cluster.StartAgent(1);
        await receiver.ToldAsync("[resolved] a is lost");
        output.WriteLine(string.Join('\n', receiver.Requests.Select(request => request.Body.ToJsonString())));

        var failover = Assert.Single(receiver.Alerts, alert => (string?)alert["subject"] == "vip" && (string?)alert["from"] == "a");
        Assert.Equal(("b", "Node failure"), ((string?)failover["to"], (string?)failover["cause"]));
        Assert.True((long)failover["downtimeMs"]! >= cluster.Topology.Timing.DeadtimeMs);
        Assert.Equal(["firing", "resolved"],
            receiver.Alerts.Where(a => (string?)a["kind"] == "node-lost").Select(a => (string?)a["state"]));
        await cluster.DoAsync(OperationKind.Move, new { group = "vip", target = "a" });
        await receiver.ToldAsync("[info] Group vip (10.88.0.50) moved from b to a.");
    });
}
