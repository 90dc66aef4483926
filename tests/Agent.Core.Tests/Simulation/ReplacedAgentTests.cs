using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Tests.Simulation;

/// <summary>Planned restarts: another process takes the agent's place.</summary>
public sealed class ReplacedAgentTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(20);

    /// <summary>host1 coordinates.</summary>
    [Theory]
    [InlineData("host1", "host1")]
    [InlineData("host1", "host2")]
    [InlineData("host2", "host1")]
    [InlineData("host2", "host2")]
    [InlineData("host3", "host2")]
    public void Whoever_is_replaced_the_address_answers_all_the_time(string replaced, string owner)
    {
        var cluster = Lab.Start(Lab.Hosts(3));
        cluster["host1"].Agent!.Enqueue(new MoveRequested(Lab.Vip, owner));
        cluster.Run(Lab.Settled);
        Assert.Equal(owner, cluster.Owner());
        cluster[replaced].ReplaceAgent(Moment);
        for (var passed = TimeSpan.Zero; passed < Lab.Settled; passed += TimeSpan.FromMilliseconds(1))
        {
            cluster.Run(TimeSpan.FromMilliseconds(1));
            Assert.Equal(owner, cluster.Owner());
        }

        Assert.Equal(3, cluster.Report(replaced).Membership.ViewMembers.Count);
        Assert.True(cluster.Report(replaced).Membership.ViewInstalled);
    }

    [Fact]
    public void One_that_comes_too_late_has_lost_the_address()
    {
        var cluster = Lab.Start(Lab.Hosts(3));
        cluster["host1"].ReplaceAgent(Lab.Settled);
        cluster.Run(Lab.Settled - Moment);
        Assert.Equal("host2", cluster.Owner());
        cluster.Run(Lab.Settled);
        Assert.Single(cluster.Owners(Lab.Vip)); // two at any moment, and the simulator would have stopped
        Assert.True(cluster.Report("host1").Membership.ViewInstalled);
    }

    [Fact]
    public void A_wish_outlives_the_coordinators_process()
    {
        var cluster = Lab.Start(Lab.Hosts(3));
        cluster["host1"].Agent!.Enqueue(new MoveRequested(Lab.Vip, "host2"));
        cluster.Run(Lab.Settled);
        Assert.Equal("host2", cluster.Owner());
        cluster["host1"].ReplaceAgent(Moment);
        cluster.Run(Lab.Settled);
        Assert.Equal("host2", cluster.Owner());
    }
}
