using ClusterPortal.Server.Tests.Availability;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Conditions;

/// <summary>A check with a weight leaves the VIP on lb1, where it answers ping.</summary>
public sealed class FailingEverywhereTests
{
    private static readonly NodeCondition Script = new ScriptCondition { Name = "proxy", Command = ["/bin/true"], Weight = 20 };

    [Theory]
    [InlineData("lb1 lb2", "bad")]
    [InlineData("lb1", "warn")]
    [InlineData("lb2", "warn")]
    public void It_is_an_outage_only_if_no_node_passes(string failing, string grade)
    {
        var view = View(Script, failing.Split(' '));

        Assert.Equal(grade, view.Verdict.Grade);
        Assert.Equal(grade == "bad", view.Clients.All(outcome => outcome.State == ServedState.NotServed));
    }

    [Fact]
    public void The_check_is_its_cause() => Assert.Equal(["condition-failed:vip/proxy"],
        View(Script, ["lb1", "lb2"]).Problems.Single(problem => problem.Code == ProblemCode.NotServed).Causes);

    [Fact]
    public void A_file_that_steers_the_group_says_nothing_about_its_service() =>
        Assert.Equal("warn", View(new FileCondition { Name = "proxy", Path = "/run/steer", Weight = 20 }, ["lb1", "lb2"]).Verdict.Grade);

    private static ClusterView View(NodeCondition condition, string[] failing)
    {
        var plain = Samples.Topology("web");
        var topology = plain with { Groups = [plain.Groups[0] with { Conditions = [condition] }] };
        var failed = new ConditionReport { Group = "vip", Name = "proxy", Kind = "script", State = ConditionState.Failing };
        PlacementReport plan = new() { Group = "vip", Candidates = [new("lb1", "chosen", 0, ""), new("lb2", "possible", 0, "")] };
        var status = PlayedCluster.Seen(topology, ObservationState.Answered).With("lb1", report => report with { Placement = [plan] });
        return ClusterView.Of(failing.Aggregate(status, (all, node) => all.With(node, report => report with { Conditions = [failed] })));
    }
}
