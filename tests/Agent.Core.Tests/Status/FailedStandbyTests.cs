using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Tests.Status;

/// <summary>A node on which a group has failed is tried again when no other is left.</summary>
public sealed class FailedStandbyTests
{
    [Theory]
    [InlineData("", "after 1 s", true)]
    [InlineData("", "standby host1", false)]
    [InlineData("group other of 192.0.2.101\nother runs with web", "after 1 s", true)]
    [InlineData("group other of 192.0.2.101\nother runs apart from web", "after 1 s", false)]
    public void The_status_warns_only_if_it_would_not_take_over(string declarations, string action, bool takesOver)
    {
        var player = new Player($"""
            A failure that is over.
            2 nodes
            quorum as two nodes
            fence device for host1, host2
            group web of service httpd
            {declarations}
            start
            fenced machines stay off
            httpd fails on host1
            after 20 s
            {action}
            after 5 s
            """);
        foreach (var step in player.Actions)
            player.Do(step);
        var problems = new SimulatedPortal(player.Cluster).Look().Problems;

        player.Do("power off host2");
        player.Do("after 60 s");

        Assert.Contains(problems, problem => problem.Code == ProblemCode.GroupFailed);
        Assert.Equal(takesOver, player.Cluster.Owners("web").Count > 0);
        Assert.Equal(!takesOver, problems.Any(problem => problem is { Code: ProblemCode.NoStandby, Subject: "web" }));
    }

    [Theory]
    [InlineData(3, "httpd fails on host1", ProblemSeverity.Info)]
    [InlineData(3, "httpd fails on host1; after 20 s; httpd fails on host2", ProblemSeverity.Warning)]
    [InlineData(3, "httpd cannot start on host2; move web to host2", ProblemSeverity.Warning)]
    [InlineData(2, "httpd fails on host1", ProblemSeverity.Warning)]
    public void A_crash_is_only_worth_knowing_while_another_standby_is_left(int nodes, string story, ProblemSeverity severity)
    {
        var player = new Player($"""
            A failure that is over.
            {nodes} nodes
            group web of service httpd
            start
            """);
        foreach (var step in player.Actions)
            player.Do(step);
        foreach (var step in $"{story}; after 20 s".Split("; "))
            player.Do(step);

        var problems = new SimulatedPortal(player.Cluster).Look().Problems;

        Assert.Equal(severity, problems.Single(problem => problem.Code == ProblemCode.GroupFailed).Severity);
    }
}
