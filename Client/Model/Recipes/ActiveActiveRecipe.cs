using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/active-active.yaml.</summary>
public sealed class ActiveActiveRecipe : LvsRecipe
{
    public override string Key => "ActiveActive";

    public override RecipeSketch Sketch => new("route", "split", "server", "server") { BothActive = true };

    public override bool IsRouted => true;

    public override IReadOnlyList<ForwardingMethod> ForwardingMethods => [ForwardingMethod.Gate, ForwardingMethod.Ipip];

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) => base.Questions(answers).Except([Scheduler]);

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster)
    {
        var pair = base.AddService(answers, cluster);
        var resources = pair.Groups[0].Resources.Select(resource => resource is IpResource vip ? RoutedVipRecipe.Routed(vip) : resource);
        var clones = resources.Select(resource => resource with { OnEveryMember = true });
        return pair with
        {
            Groups = [pair.Groups[0] with { Resources = [.. clones], MoveWhenNotServed = null }],
            VirtualServices = [pair.VirtualServices[0] with { Scheduler = "mh", SchedulerFlags = ["mh-fallback", "mh-port"] }],
        };
    }
}
