using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

public sealed class OlderAgentsTests
{
    [Fact]
    public void A_new_field_waits_for_the_last_agent_that_cannot_read_it()
    {
        var before = Samples.Topology("c");
        var after = before with { Timing = before.Timing with { HoldMs = 0 } };
        var current = before.Nodes.Aggregate(Pictures.Healthy(before, "lb1"),
            (all, node) => all.With(node.Name, report => report with { AgentVersion = "0.8.0" }));
        var mixed = current.With("lb2", report => report with { AgentVersion = "0.7.0" });

        Assert.Equal("Agents older than 0.8.0 cannot read holdMs. Upgrade lb2 first.", Refusal(before, after, mixed));
        Assert.Null(Refusal(before, after, current));
        Assert.Null(Refusal(after, before, mixed));
        Assert.Null(Refusal(after, after with { Description = "changed" }, mixed));
        Assert.Null(Refusal(before, after, mixed.WithNode("lb2", node => node with { Report = null })));
    }

    private static string? Refusal(ClusterTopology before, ClusterTopology after, ClusterStatus status) =>
        OlderAgents.TooNew(before, after, status, new(0, 8, 0), topology => topology.Timing.HoldMs is null ? [] : ["holdMs"])?.Message;
}
