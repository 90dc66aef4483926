using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/haproxy-pair.yaml.</summary>
public sealed class HaproxyRecipe : Recipe
{
    private static readonly RecipeField Process = new("Process", "*/process") { Default = "haproxy" };
    private static readonly RecipeField Port = new("Port", "*/clientCheck/port") { Default = "80" };
    private static readonly RecipeField Check = new("Check", "*/clientCheck/request") { Default = "/", Optional = true };

    public override string Key => "Haproxy";

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) => [RecipeField.Vip, Process, Port, Check];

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
        var check = (answers.Get(Check) is { Length: > 0 } path ? PageCheck(path) : new()) with { Port = Number(answers.Get(Port)) };
        var proxy = new Group { Name = "proxy", Resources = [Vip(answers)], Conditions = [running], ClientCheck = check };
        return cluster with { Groups = [proxy] };
    }
}
