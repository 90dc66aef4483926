using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Trials;

public sealed class TrialWavesTests
{
    [Fact]
    public void The_standby_director_is_first_and_the_owner_last()
    {
        var waves = All(Pictures.Healthy(Samples.Topology("c"), owner: "lb1"));
        Assert.Equal("lb2 | web1 | web2 | lb1", string.Join(" | ", waves.Select(w => string.Join(' ', w))));
    }

    [Fact]
    public void A_wave_never_takes_so_many_that_the_others_lack_quorum()
    {
        var nodes = Enumerable.Range(1, 9).Select(i => new Node { Name = $"n{i}" }).ToList();
        var waves = All(Pictures.Healthy(Samples.Topology("c") with { Nodes = nodes }, owner: "n1"));
        Assert.Equal([1, 4, 3, 1], waves.Select(w => w.Count));
        Assert.Equal(["n1"], waves[^1]);
    }

    [Fact]
    public void A_majority_that_lacks_nodes_spares_fewer()
    {
        var nodes = Enumerable.Range(1, 7).Select(i => new Node { Name = $"n{i}" }).ToList();
        var status = Pictures.Healthy(Samples.Topology("c") with { Nodes = nodes }, owner: "n1").WithNode("n6", n => n with { Connected = false }).WithNode("n7", n => n with { Connected = false });
        Assert.Equal(["n3"], Next(status, new HashSet<string> { "n2" }));
    }

    [Fact]
    public void Nobody_is_taken_for_idle_who_has_not_said_so() =>
        Assert.Equal(["web1"],
            Next(Pictures.Healthy(Samples.Topology("c"), "lb1").WithNode("lb2", n => n with { Report = null }), new HashSet<string>()));

    [Fact]
    public void Who_is_away_waits_and_who_returns_has_its_turn()
    {
        var away = Pictures.Healthy(Samples.Topology("c"), "lb1").WithNode("lb2", n => n with { Connected = false });
        Assert.Equal(["web1"], Next(away, new HashSet<string>()));
        Assert.Equal(["lb2"], Next(away.WithNode("lb2", n => n with { Connected = true }), new HashSet<string> { "web1", "web2", "lb1" }));
    }

    [Theory]
    [InlineData("description", "")]
    [InlineData("weight", "lb2 web1 web2 | lb1")]
    [InlineData("resource", "lb2 | web1 | web2 | lb1")]
    [InlineData("coordinator", "web1 | web2 | lb1 lb2")]
    [InlineData("port", "lb2 | lb1 web1 web2")]
    [InlineData("votes", "lb1 lb2 web1 web2")]
    [InlineData("removal", "lb2 web1 web2 lb1")]
    [InlineData("timing", "lb1 lb2 web1 web2")]
    public void Nodes_that_a_change_ties_together_get_it_together(string change, string expected)
    {
        var before = Samples.Topology("c");
        var (group, http) = (before.Groups[0], before.VirtualServices[0]);
        var after = change switch
        {
            "description" => before with { Description = "new" },
            "weight" => before with { VirtualServices = [http with { RealServers = [http.RealServers[0] with { Weight = 7 }] }] },
            "resource" => before with { Groups = [group with { Resources = [.. group.Resources.Reverse()] }] },
            "coordinator" => before with { Nodes = [.. before.Nodes.Select(n => n.Name == "lb2" ? n with { Priority = 999 } : n)] },
            "port" => before with { Paths = [.. before.Paths.Select(path => path with { Port = 1_694 })] },
            "votes" => before with { Nodes = [.. before.Nodes.Select(n => n.Name == "web2" ? n with { Votes = 0 } : n)] },
            "removal" => before with { Nodes = [.. before.Nodes.Where(n => n.Name != "lb1")] },
            _ => before with { Timing = new() { KeepaliveMs = 50, WarntimeMs = 100, DeadtimeMs = 200 } },
        };
        var status = Pictures.Healthy(before, owner: "lb1");
        var staging = StagedBaseline.Of(status, before, after, revision: 2).Staging;
        var waves = staging.Order == RolloutOrder.Immediate
            ? [] : TrialWaves.All(ClusterView.Of(status with { Topology = after }), staging);

        Assert.Equal(expected, string.Join(" | ", waves.Select(w => string.Join(' ', w))));
        Assert.Equal(change is "port" or "votes" or "removal" or "timing", staging.Obstacle is not null);
    }

    private static IReadOnlyList<IReadOnlyList<string>> All(ClusterStatus status) => TrialWaves.All(ClusterView.Of(status), new());

    private static IReadOnlyList<string> Next(ClusterStatus status, HashSet<string> released) =>
        TrialWaves.Next(ClusterView.Of(status), new(), released);
}
