using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/lvs-dr.yaml, lvs-nat.yaml and lvs-tun.yaml.</summary>
public class LvsRecipe : Recipe
{
    private static readonly RecipeField Port = new("Port", "/virtualServices/web/port") { Default = "80" };
    private static readonly RecipeField Gateway = new("Gateway", "*/resources/gateway/*", "198.51.100.1/24");
    private static readonly RecipeField ServerPort = new("ServerPort", "*/realServers/*/port", "8080") { Optional = true };
    private static readonly RecipeField Check = new("Check", "*/check/*") { Default = "/", Optional = true };
    private static readonly RecipeField Sync = new("Sync", "*/syncDaemon/*", "eth0") { Optional = true };

    public override string Key => "Lvs";

    public override bool HasServers => true;

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) =>
        IsNat(answers) ? [RecipeField.Vip, Port, Gateway, ServerPort, Check, Sync] : [RecipeField.Vip, Port, Check, Sync];

    protected override ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster)
    {
        var vip = Vip(answers);
        var sync = answers.Get(Sync) is { Length: > 0 } name ? new SyncDaemon { Interface = name } : null;
        var ipvs = new DirectorResource { Name = "ipvs", SyncDaemon = sync };
        var serverPort = IsNat(answers) && answers.Get(ServerPort) is { Length: > 0 } typed ? Number(typed) : 0;
        var service = new VirtualService
        {
            Name = "web",
            Group = "web",
            Address = vip.Address,
            Port = Number(answers.Get(Port)),
            Check = answers.Get(Check) is { Length: > 0 } path
                ? new HealthCheck { Type = CheckType.Negotiate, Service = "http", Request = path }
                : new HealthCheck(),
            RealServers =
            [
                .. Servers(answers).Select(s => new RealServer
                {
                    Name = s.Name.Length > 0 ? s.Name : null,
                    Address = s.Address,
                    Port = serverPort,
                    Forwarding = answers.Forwarding,
                }),
            ],
        };
        Resource[] resources = IsNat(answers) ? [vip, Ip("gateway", answers.Get(Gateway)), ipvs] : [vip, ipvs];
        var group = new Group { Name = "web", Resources = resources, MoveWhenNotServed = true };
        return cluster with { Groups = [group], VirtualServices = [service] };
    }

    private static bool IsNat(RecipeAnswers answers) => answers.Forwarding is ForwardingMethod.Masq;
}
