using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/lvs-dr-nfs.yaml.</summary>
public sealed class LvsNfsRecipe : LvsRecipe
{
    public override string Key => "LvsNfs";

    public override RecipeSketch Sketch => new("users", "split", "folder", "folder");

    internal override bool NeedsAgents => true;

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) =>
        [.. base.Questions(answers), RecipeField.Export, RecipeField.DocumentRoot, RecipeField.Unit];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster)
    {
        var balanced = base.AddService(answers, cluster);
        var servers = new Group
        {
            Name = "servers",
            PreferredOnly = true,
            Preferences = [.. Servers(answers).Select(s => new NodePreference(s.Name, 0))],
            MigrationThreshold = 3,
            FailureTimeoutMs = 60_000,
            Resources = [.. WebNfsRecipe.WebServer(answers).Select(r => r with { OnEveryMember = true })],
        };
        return balanced with { Groups = [.. balanced.Groups, servers] };
    }
}
