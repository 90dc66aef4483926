using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/floating-ip.yaml, and three-nodes.yaml with a third host.</summary>
public sealed class FloatingIpRecipe : Recipe
{
    private static readonly RecipeField Url = new("CheckUrl", "*/conditions/*", "http://127.0.0.1/health") { Optional = true };

    public override string Key => "FloatingIp";

    public override RecipeSketch Sketch => new("users", "server");

    public override string? Missing(RecipeAnswers answers) =>
        answers.Get(Url) is { Length: > 0 } url && CheckUrl.Parse(url) is null ? "New_MissingCheckUrl" : base.Missing(answers);

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) => [RecipeField.Vip, TestedPort, Url];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster)
    {
        var group = Floating(Vip(answers), answers);
        if (CheckUrl.Parse(answers.Get(Url)) is not { } condition)
            return cluster with { Groups = [group] };
        var hosts = cluster.Nodes.Where(node => node.Roles.Contains(NodeRole.Director))
            .Select(node => (node.Name, node.Addresses[0].Address));
        group = group with { Conditions = CheckUrl.OnEachNode(condition, [.. hosts]) };

        // The nodes put the condition's question to the VIP by themselves, which shows more than a connection to the same port.
        var asks = ConditionCheck.Of(condition) is { Check.Type: CheckType.Negotiate } check && check.Port == group.ClientCheck?.Port;
        return cluster with { Groups = [asks ? group with { ClientCheck = null } : group] };
    }
}
