using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Simulation.Scenarios;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Tests.Groups;

public sealed class ResourceTimeTests
{
    [Fact]
    public void A_node_reports_the_starts_and_stops_that_succeeded()
    {
        var player = new Player("""
            Times.

            3 nodes
            group web of 192.0.2.1, service app

            starts and stops take 300 ms
            app cannot start on host2
            start
            standby host1
            after 5 s
            """);
        foreach (var action in player.Actions)
            player.Do(action);

        var time = Assert.Single(player.Cluster["host1"].Agent!.Report().ResourceTimes!);
        Assert.Equal(("app", "web"), (time.Resource, time.Group));
        Assert.InRange(time.StartMs!.Value, 300, 310);
        Assert.InRange(time.StopMs!.Value, 300, 310);
        Assert.Null(player.Cluster["host2"].Agent!.Report().ResourceTimes);
        Assert.Null(Assert.Single(player.Cluster["host3"].Agent!.Report().ResourceTimes!).StopMs);
    }

    [Fact]
    public void The_oldest_measurement_gives_way()
    {
        var log = new ResourceTimeLog();
        for (var i = 0; i <= ResourceTimeLog.Most; i++)
            log.Started("web", $"app{i}", TimeSpan.FromSeconds(i));
        log.Stopped("www", "app1", TimeSpan.FromSeconds(2));

        Assert.Equal(ResourceTimeLog.Most, log.All!.Count);
        Assert.Equal(new ResourceTime("app1", "www", 1_000, 2_000), log.All[0]);
        Assert.DoesNotContain(log.All, time => time.Resource == "app0");
    }
}
