using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/floating-ip.yaml, and three-nodes.yaml with a third host.</summary>
public sealed class FloatingIpRecipe : Recipe
{
    public override string Key => "FloatingIp";

    public override RecipeSketch Sketch => new("users", "server");

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) => [RecipeField.Vip, TestedPort];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster) =>
        cluster with { Groups = [Floating(Vip(answers), answers)] };
}
