using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Topology;

/// <summary>The stop of either of two resources with one unit ends both, whether or not they are exclusive.</summary>
public sealed class RepeatedUnitTests
{
    private static readonly SystemdResource App = new() { Name = "app", Unit = "app.service", Exclusive = false };
    private static readonly ClusterTopology Once = Samples.Pair with { Groups = [new Group { Name = "a", Resources = [App] }] };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_second_resource_for_a_unit_is_refused_unless_the_cluster_has_it_already(bool inSameGroup)
    {
        var again = App with { Name = "app-2" };
        var twice = Once with
        {
            Groups = inSameGroup
                ? [Once.Groups[0] with { Resources = [App, again] }]
                : [.. Once.Groups, new() { Name = "b", Resources = [again] }],
        };

        Assert.Contains(TopologyRules.CheckChange(twice, Once), problem => problem is { Code: "duplicate-resource", Severity: "error" });
        Assert.DoesNotContain(TopologyRules.CheckChange(twice, twice), problem => problem.Code == "duplicate-resource");
        Assert.DoesNotContain(TopologyRules.Check(twice), problem => problem.Code == "duplicate-resource");
    }
}
