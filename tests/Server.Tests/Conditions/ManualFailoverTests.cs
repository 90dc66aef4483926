using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Conditions;

/// <summary>A pair whose group has a service, and whose coordinator has found that it would wait for an operator.</summary>
public sealed class ManualFailoverTests
{
    private static readonly ClusterTopology Sample = Samples.Topology("web");
    private static readonly Group Vip = new() { Name = "vip", Resources = [Sample.Groups[0].Resources[0]] };
    private static readonly Group Service =
        Vip with { Resources = [.. Vip.Resources, new SystemdResource { Name = "app", Unit = "app.service" }] };

    [Theory]
    [InlineData(FailoverRisk.NoFencing, "Add a fence device")]
    [InlineData(FailoverRisk.NoQuorum, "Add a voting node")]
    public void The_cluster_is_not_healthy(string reason, string cure)
    {
        var view = ClusterView.Of(Status(Service, new(reason, ["lb1", "lb2"])));

        Assert.StartsWith("Degraded. vip will not fail over by itself if lb1 fails.", ProblemText.Verdict(view));
        Assert.Matches($"{cure}.*/groups/vip/acceptManualFailover=true", Assert.Single(view.Problems).Remedy.Message);
    }

    [Fact]
    public void It_stays_healthy_if_that_is_meant_or_the_owner_can_be_replaced()
    {
        FailoverRisk unfenced = new(FailoverRisk.NoFencing, ["lb1"]);

        Assert.Empty(ProblemsOf(Status(Service with { AcceptManualFailover = true }, unfenced)));
        Assert.Empty(ProblemsOf(Status(Service, unfenced with { Nodes = ["lb2"] })));
        Assert.Empty(ProblemsOf(Status(Service, unfenced with { Reason = FailoverRisk.OneNode })));
        Assert.Empty(ProblemsOf(Status(Vip, unfenced with { Reason = FailoverRisk.NoQuorum })));
    }

    [Fact]
    public void The_rule_and_its_field_wait_for_the_last_agent_of_the_previous_release()
    {
        var mixed = Status(Service, new(FailoverRisk.NoFencing, ["lb1"])).With("lb2", report => report with { AgentVersion = "0.7.0" });
        var accepted = mixed.Topology with { Groups = [Service with { AcceptManualFailover = true }] };

        Assert.Empty(ProblemsOf(mixed));
        Assert.Contains("cannot read acceptManualFailover", OlderAgents.Refusal(mixed.Topology, accepted, mixed)!.Message);
    }

    private static IReadOnlyList<ClusterProblem> ProblemsOf(ClusterStatus status) => ClusterView.Of(status).Problems;

    private static ClusterStatus Status(Group group, FailoverRisk risk)
    {
        var pair = Sample with { Nodes = [.. Sample.Nodes.Take(2)], Groups = [group], VirtualServices = [] };
        PlacementReport[] plan = [new() { Group = "vip", Risk = risk }];
        return pair.Nodes.Aggregate(Pictures.Healthy(pair, "lb1").With("lb1", report => report.Serving()),
            (status, node) => status.With(node.Name, report => report with { AgentVersion = "0.8.0", Placement = plan }));
    }
}
