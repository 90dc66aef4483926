using ClusterPortal.Client.Model.Editing.Forms;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>examples/lvs-dr.yaml, lvs-nat.yaml and lvs-tun.yaml.</summary>
public class LvsRecipe : Recipe
{
    private static readonly RecipeField Port = new("Port", "/virtualServices/web/port") { Default = "80" };
    private static readonly RecipeField Gateway = new("Gateway", "*/resources/gateway/*", "198.51.100.1/24");
    private static readonly RecipeField ServerPort = new("ServerPort", "*/realServers/*/port", "8080") { Optional = true };
    private static readonly RecipeField Check = new("Check", "*/check/request") { Default = "/", Optional = true };
    private static readonly RecipeField Receive = Option("Receive", "*/check/receive", "OK");
    private static readonly RecipeField Interval = Option("Interval", "*/check/intervalMs", "10");
    private static readonly RecipeField Timeout = Option("Timeout", "*/check/timeoutMs", "5");
    private static readonly RecipeField Fallback = Option("Fallback", "*/fallback/*", "127.0.0.1");
    private static readonly RecipeField Sync = Option("Sync", "*/syncDaemon/*", "eth0");
    private static readonly RecipeField Ping = Option("Ping", "/pingGroups/*", "192.0.2.1");

    protected static RecipeField Scheduler { get; } =
        new("Scheduler", "*/scheduler") { Default = "wlc", Choices = ["wlc", "lc", "wrr", "rr", "sh"] };

    public override string Key => "Lvs";

    public override RecipeSketch Sketch => new("users", "split", "server", "server");

    public override bool HasServers => true;

    protected override IEnumerable<RecipeField> Questions(RecipeAnswers answers) =>
    [
        RecipeField.Vip, Port, .. NatQuestions(answers), Scheduler, Check, .. CheckQuestions(answers), Interval, Timeout, Fallback,
        Sync, Ping,
    ];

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
            Scheduler = answers.Get(Scheduler),
            Check = Timed(CheckOf(answers), answers),
            Fallback = FallbackOf(answers),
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
        return cluster with { Groups = [group], VirtualServices = [service], PingGroups = PingGroupsOf(answers) };
    }

    private static RecipeField Option(string key, string fills, string example) =>
        new(key, fills, example) { Optional = true, Section = RecipeSection.MoreOptions };

    private static RecipeField[] NatQuestions(RecipeAnswers answers) => IsNat(answers) ? [Gateway, ServerPort] : [];

    private static RecipeField[] CheckQuestions(RecipeAnswers answers) => answers.Get(Check).Length > 0 ? [Receive] : [];

    private static HealthCheck CheckOf(RecipeAnswers answers)
    {
        if (answers.Get(Check).Length == 0)
            return new HealthCheck();
        var check = new HealthCheck { Type = CheckType.Negotiate, Service = "http", Request = answers.Get(Check) };
        return answers.Get(Receive).Length == 0 ? check : check with { Receive = answers.Get(Receive) };
    }

    private static HealthCheck Timed(HealthCheck check, RecipeAnswers answers) => check with
    {
        IntervalMs = Milliseconds(answers.Get(Interval), check.IntervalMs),
        TimeoutMs = Milliseconds(answers.Get(Timeout), check.TimeoutMs),
    };

    /// <summary>A mistyped number becomes -1, which the topology's rules report at its field.</summary>
    private static int Milliseconds(string seconds, int usual) =>
        seconds.Length == 0 ? usual : Number(AnswerText.ToValue(seconds, AnswerKind.Seconds)?.ToJsonString() ?? "");

    private static FallbackServer? FallbackOf(RecipeAnswers answers) =>
        answers.Get(Fallback) is { Length: > 0 } address ? new(address, Number(answers.Get(Port)), answers.Forwarding) : null;

    private static PingGroup[] PingGroupsOf(RecipeAnswers answers)
    {
        var addresses = answers.Get(Ping).Split([' ', ',', '，'], StringSplitOptions.RemoveEmptyEntries);
        return addresses is [] ? [] : [new PingGroup { Name = "gateway", Addresses = addresses }];
    }

    private static bool IsNat(RecipeAnswers answers) => answers.Forwarding is ForwardingMethod.Masq;
}
