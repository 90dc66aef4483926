using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/haproxy-pair.yaml.</summary>
public sealed class HaproxyRecipe : Recipe
{
    private static readonly RecipeField Health = new("Health", "*/conditions/*/request") { Default = "/health" };
    private static readonly RecipeField Port = new("Port", "/groups/*/port") { Default = "80" };
    private static readonly RecipeField Check = new("Check", "*/clientCheck/request") { Default = "/", Optional = true };

    public override string Key => "Haproxy";

    public override RecipeSketch Sketch => new("users", "heart-pulse", "server", "server");

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) =>
        answers.Get(Check).Length > 0 ? [RecipeField.Vip, Port, Check, Health] : [RecipeField.Vip, Port, Check];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster)
    {
        // Even a 404 shows that the proxy is not hung.
        PortCondition kind = answers.Get(Check).Length > 0
            ? new HttpCondition { Name = "haproxy", Request = answers.Get(Health), Statuses = "200-499" }
            : new TcpCondition { Name = "haproxy" };
        var running = kind with { Port = Number(answers.Get(Port)), Fall = 2 };
        var check = answers.Get(Check) is { Length: > 0 } path ? PageCheck(path) : DefaultClientChecks.Connect;
        var proxy = new Group { Name = "proxy", Resources = [Vip(answers)], Conditions = [running], MoveWhenNotServed = true };
        return cluster with { Groups = [proxy with { ClientCheck = check with { Port = running.Port } }] };
    }
}
