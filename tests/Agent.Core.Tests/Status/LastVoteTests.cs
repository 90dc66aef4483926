namespace ClusterPortal.Agent.Core.Tests.Status;

public sealed class LastVoteTests
{
    [Theory]
    [InlineData("3 nodes", "after 1 s", null)]
    [InlineData("3 nodes", "power off host3", "host1, host2")]
    [InlineData("2 nodes\nquorum by majority", "after 1 s", "host1, host2")]
    [InlineData("2 nodes\nquorum as two nodes", "after 1 s", null)]
    public void The_verdict_names_the_voters_whose_loss_would_stop_the_service(string cluster, string fault, string? named)
    {
        var player = new Player($"""
            The last vote.
            {cluster}
            group web of 192.0.2.100
            start
            {fault}
            after 20 s
            """);
        foreach (var step in player.Actions)
            player.Do(step);

        var verdict = new SimulatedPortal(player.Cluster).Look().Verdict;

        Assert.Equal(named, verdict.Data.GetValueOrDefault("lastVoters"));
    }
}
