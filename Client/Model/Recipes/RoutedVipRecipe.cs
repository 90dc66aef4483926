using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/routed-vip.yaml.</summary>
public sealed class RoutedVipRecipe : Recipe
{
    public override string Key => "RoutedVip";

    public override RecipeSketch Sketch => new("route", "server");

    public override bool IsRouted => true;

    /// <summary>A routed VIP is a host route, so the prefix length of an IPv4 network is dropped. An invalid one stays an error.</summary>
    internal static IpResource Routed(IpResource vip) =>
        vip with { Routed = true, PrefixLength = vip.PrefixLength is > 0 and <= 32 ? null : vip.PrefixLength };

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) => [RecipeField.Vip];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster) =>
        cluster with { Groups = [new Group { Name = "vip", Resources = [Routed(Vip(answers))] }] };
}
