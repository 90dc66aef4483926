using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/cloud.yaml.</summary>
public sealed class CloudRecipe : Recipe
{
    private static readonly RecipeField ProbePort = new("ProbePort", "*/probePort", "61000") { Optional = true };

    private static readonly RecipeField Attach =
        new("Attach", "*/attach", "/usr/lib/clusterportal/aws-route rtb-0abc") { Optional = true };

    public override string Key => "Cloud";

    public override RecipeSketch Sketch => new("cloud", "server");

    public override string? Missing(RecipeAnswers answers) =>
        base.Missing(answers) ?? (answers.Get(ProbePort).Length + answers.Get(Attach).Length == 0 ? "New_MissingCloud" : null);

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) =>
        [RecipeField.Vip, RecipeField.Interface, ProbePort, Attach];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster)
    {
        var command = answers.Get(Attach).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var vip = Vip(answers) with { Interface = answers.Get(RecipeField.Interface), Attach = command is [] ? null : command };
        int? port = answers.Get(ProbePort) is { Length: > 0 } typed ? Number(typed) : null;
        return cluster with { Groups = [new Group { Name = "vip", ProbePort = port, Resources = [vip] }] };
    }
}
