using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/haproxy-pair.yaml.</summary>
public sealed class HaproxyRecipe : Recipe
{
    private static readonly RecipeField Process = new("Process", "*/process") { Default = "haproxy" };

    public override string Key => "Haproxy";

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) => [RecipeField.Vip, Process];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster)
    {
        var running = new ProcessCondition
        {
            Name = "proxy-running",
            Process = answers.Get(Process),
            IntervalMs = 500,
            Fall = 2,
            Nodes = [.. cluster.Nodes.Where(n => n.Roles.Contains(NodeRole.Director)).Select(n => n.Name)],
        };
        return cluster with { Groups = [new Group { Name = "proxy", Resources = [Vip(answers)], Conditions = [running] }] };
    }
}
