using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Server.Tests.Conditions.CheckedPair;

namespace ClusterPortal.Server.Tests.Conditions;

/// <summary>A condition lists lb1 and lb2, and web1 becomes a third candidate.</summary>
public sealed class UncheckedNodeTests
{
    private static readonly HttpCondition Proxy = new() { Name = "proxy", Nodes = ["lb1", "lb2"] };
    private static readonly ScriptCondition Script = new() { Name = "script", Command = ["/bin/check"], Nodes = ["lb1", "lb2"] };

    [Fact]
    public void The_status_and_the_plan_that_adds_the_candidate_name_it()
    {
        const string message = "vip can move to web1, where nothing checks its service: the condition proxy applies only to lb1, lb2.";
        var (pair, grown) = (With(Proxy), Grown(With(Proxy)));

        Assert.Empty(Problems(pair));
        Assert.Equal([message], Problems(grown));
        Assert.StartsWith(message, Assert.Single(UncheckedNodes.Warnings(pair, grown)).Message, StringComparison.Ordinal);
        Assert.Empty(UncheckedNodes.Warnings(grown, grown));
    }

    [Fact]
    public void Each_remedy_ends_the_warning()
    {
        var grown = Grown(With(Proxy));

        Assert.Empty(Problems(Grown(With(Proxy with { Nodes = [] }))));
        Assert.Empty(Problems(Grown(With(Proxy, Script with { Nodes = ["web1"] }))));
        Assert.Empty(Problems(grown with { Groups = [grown.Groups[0] with { Preferences = [new("web1", -1)] }] }));
    }

    [Fact]
    public void The_status_is_quiet_about_the_lists_that_an_import_of_keepalived_writes()
    {
        Assert.Empty(Problems(With(Proxy with { Nodes = ["lb1"] })));
        Assert.Empty(Problems(Grown(With(Script))));
        Assert.Empty(Problems(Grown(With(Proxy with { Weight = 2 }))));
    }

    [Fact]
    public void A_plan_also_warns_of_scripts_but_only_if_every_candidate_had_one()
    {
        var unequal = With(Script with { Nodes = ["lb1"] });

        Assert.Single(UncheckedNodes.Warnings(With(Script), Grown(With(Script))));
        Assert.Empty(UncheckedNodes.Warnings(unequal, Grown(unequal)));
        Assert.Empty(UncheckedNodes.Warnings(With(Script), unequal));
    }

    private static ClusterTopology Grown(ClusterTopology pair) =>
        pair with { Nodes = [.. pair.Nodes.Select(node => node.Name == "web1" ? node with { Roles = [NodeRole.Director] } : node)] };

    private static IEnumerable<string> Problems(ClusterTopology topology) =>
        ClusterView.Of(Status(topology)).Problems.Where(one => one.Code == ProblemCode.NodeUnchecked).Select(one => one.Message);
}
