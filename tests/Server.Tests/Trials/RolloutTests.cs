using ClusterPortal.Agent.Operations.Rollouts;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Trials;

public sealed class RolloutTests
{
    private static readonly ClusterTopology Before = Samples.Topology("c");

    /// <summary>The group is renamed, so it stops when its owner has the revision, and starts under its new name a second later.</summary>
    [Fact]
    public void A_node_that_stays_away_is_waited_for_once_and_does_not_turn_a_restart_into_harm()
    {
        var after = Before with
        {
            Groups = [Before.Groups[0] with { Name = "www" }],
            VirtualServices = [.. Before.VirtualServices.Select(service => service with { Group = "www" })],
        };
        var rollout = new StagedPolicy(StagedBaseline.Of(Pictures.Healthy(Before, "lb1"), Before, after, revision: 2));
        var (released, waited, restartedAt) = (new HashSet<string>(), 0, int.MaxValue);
        RolloutStep? step = null;
        for (var second = 0; second < 600 && step is not (RolloutStep.Release { Nodes: null } or RolloutStep.RollBack); second++)
        {
            restartedAt = released.Contains("lb1") ? Math.Min(restartedAt, second) : restartedAt;
            var status = At(second, Pictures.Healthy(second > restartedAt ? after : Before, "lb1") with { Topology = after }, released);
            if (second == restartedAt)
                status = status.With("lb1", r => r with { Groups = [new() { Group = "vip", State = GroupState.Stopping }] });
            step = rollout.Next(ClusterView.Of(status), released, status.At);
            released.UnionWith((step as RolloutStep.Release)?.Nodes ?? []);
            waited += step is RolloutStep.Await ? 1 : 0;
        }

        Assert.Equal(new RolloutStep.Release(Nodes: null), step);
        Assert.Equal(Rollout.ReturnTimeout.TotalSeconds, waited);
    }

    [Fact]
    public void A_mistaken_deadtime_does_not_slow_down_its_correction()
    {
        var mistaken = Before with { Timing = Before.Timing with { DeadtimeMs = 200_000 } };

        Assert.Equal(21.5, StagedBaseline.Of(Pictures.Healthy(mistaken, "lb1"), mistaken, Before, revision: 2).Watch.TotalSeconds);
    }

    /// <summary>The temporary process does not connect to the portal, and the new one may report before it knows its groups.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_owner_that_restarts_in_place_neither_ends_nor_hurries_the_first_stage(bool reportsEarly)
    {
        var steps = RollOutPrefix((second, status) => second is < 1 or > 40 ? status
            : reportsEarly && second == 1 ? status.With("lb1", r => r with { Groups = [], Addresses = [], Membership = new() })
            : status.WithNode("lb1", node => node with { Connected = false }));

        Assert.Equal(new RolloutStep.Release(Nodes: null), steps[^1]);
        Assert.Null(Assert.IsType<RolloutStep.Watch>(steps[1]).Finding);
        Assert.Equal(["lb1"], Assert.IsType<RolloutStep.Await>(steps[40]).Away);
    }

    [Fact]
    public void An_owner_that_its_peers_lose_too_ends_the_rollout_at_once() =>
        Assert.IsType<RolloutStep.RollBack>(RollOutPrefix((second, status) => second > 0 ? status.Without("lb1") : status)[1]);

    /// <summary>One step for each second, until the rollout ends.</summary>
    private static List<RolloutStep> RollOutPrefix(Func<int, ClusterStatus, ClusterStatus> disturb)
    {
        var group = Before.Groups[0];
        var after = Before with
        {
            Groups = [group with { Resources = [.. group.Resources.Select(r => r is IpResource ip ? ip with { PrefixLength = 25 } : r)] }],
        };
        var rollout = new StagedPolicy(StagedBaseline.Of(Pictures.Healthy(Before, "lb1"), Before, after, revision: 2));
        var (released, steps) = (new HashSet<string>(StringComparer.Ordinal), new List<RolloutStep>());
        while (steps is { Count: < 600 } and not [.., RolloutStep.Release { Nodes: null } or RolloutStep.RollBack])
        {
            var healthy = At(steps.Count, Pictures.Healthy(after, "lb1"), released).WithNode("web2", n => n with { Connected = true });
            steps.Add(rollout.Next(ClusterView.Of(disturb(steps.Count, healthy)), released, healthy.At));
            released.UnionWith((steps[^1] as RolloutStep.Release)?.Nodes ?? []);
        }

        return steps;
    }

    private static ClusterStatus At(int second, ClusterStatus status, HashSet<string> released) => status with
    {
        At = Pictures.Now.AddSeconds(second),
        Cluster = status.Cluster with { Revision = 2 },
        Nodes = [.. status.Nodes.Select(node => node with
        {
            Connected = node.Name != "web2",
            ReportedAt = Pictures.Now.AddSeconds(second),
            Report = node.Report! with
            {
                RevisionNumber = released.Contains(node.Name) ? 2 : 1,
                Addresses = [new() { Address = "192.0.2.100", Set = node.Name == "lb1", GateOpen = node.Name == "lb1" }],
            },
        })],
    };
}
