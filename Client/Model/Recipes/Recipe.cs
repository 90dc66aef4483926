using System.Globalization;
using ClusterPortal.Client.Model.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Recipes;

/// <summary>Builds the topology of one use case in examples/ from a few answers.</summary>
public abstract class Recipe
{
    public static readonly IReadOnlyList<Recipe> All =
    [
        new FloatingIpRecipe(), new HaproxyRecipe(), new LvsRecipe(), new LvsNfsRecipe(),
        new WebNfsRecipe(), new DatabaseRecipe(), new VirtualMachineRecipe(), new RoutedVipRecipe(), new ActiveActiveRecipe(),
        new CloudRecipe(), new VirtualMacRecipe(), new StreamingRecipe(),
    ];

    private const string Path = "lan";

    /// <summary>Names its texts: <c>Recipe_</c> plus the key.</summary>
    public abstract string Key { get; }

    public virtual bool HasServers => false;

    /// <summary>Two running copies would corrupt data, so the recipe asks for fence devices and offers no two-node quorum.</summary>
    public virtual bool ProtectsData => false;

    public virtual bool OffersFencing => ProtectsData;

    /// <summary>False: the third voter must run the service too.</summary>
    public virtual bool OffersWitness => true;

    public virtual int MaxHosts => 16;

    /// <summary>Its VIP is routed, so it asks for the routing daemon.</summary>
    public virtual bool IsRouted => false;

    public virtual IReadOnlyList<ForwardingMethod> ForwardingMethods => Enum.GetValues<ForwardingMethod>();

    public IReadOnlyList<RecipeField> Fields(RecipeAnswers answers) =>
        [.. Questions(answers), .. Fences(answers) ? [RecipeField.BmcUser, RecipeField.BmcPassword] : Array.Empty<RecipeField>()];

    public int Voters(RecipeAnswers answers) => Nodes(answers).Count;

    public bool IsTwoNode(RecipeAnswers answers) => Voters(answers) == 2 && !ProtectsData;

    /// <summary>The key of a text that says what is still to be answered; null if nothing is.</summary>
    public virtual string? Missing(RecipeAnswers answers)
    {
        var hosts = Hosts(answers).ToList();
        if (answers.Name.Length == 0 || Fields(answers).Any(f => !f.Optional && answers.Get(f).Length == 0))
            return "New_MissingFields";
        if (hosts.Count < (HasServers ? 1 : 2) || hosts.Exists(h => !h.Complete) || Witness(answers) is { Blank: false, Complete: false })
            return "New_MissingNodes";
        if (HasServers && (!Servers(answers).Any() || Servers(answers).Any(s => s.Address.Length == 0 || (NeedsAgents && !s.Complete))))
            return NeedsAgents ? "New_MissingServerNames" : "New_MissingServers";
        if (Fences(answers) && hosts.Exists(h => h.Bmc.Length == 0))
            return "New_MissingBmc";
        if (!OffersWitness && hosts.Count < 3)
            return "New_MissingThird";
        return ProtectsData && Voters(answers) < 3 ? "New_MissingVoter" : null;
    }

    public ClusterTopology Build(RecipeAnswers answers) => AddService(answers, Safeguards.WithSecondPath(new ClusterTopology
    {
        Name = answers.Name,
        Quorum = IsTwoNode(answers) ? new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = answers.AcceptSplitRisk }
            : Witness(answers).Blank ? new Quorum()
            : new Quorum { Policy = QuorumPolicy.Witness, Witness = Witness(answers).Name },
        Paths = [new HeartbeatPath { Name = Path, Kind = PathKind.Unicast }],
        Nodes = Nodes(answers),
        Routing = IsRouted ? new BgpRouting { Daemon = answers.Daemon } : null,
        FenceDevices = Fences(answers) ? [.. Hosts(answers).Select(host => FenceDevice(host, answers))] : [],
    }, node => Machines(answers).First(m => m.Name == node.Name).SecondAddress));

    /// <summary>Those that run an agent, in the order of the topology's nodes.</summary>
    internal IEnumerable<RecipeMachine> Machines(RecipeAnswers answers) =>
        Hosts(answers).Concat(Servers(answers).Where(s => s.Name.Length > 0)).Append(Witness(answers)).Where(m => !m.Blank);

    /// <summary>The real servers run resources, so each needs an agent.</summary>
    protected virtual bool NeedsAgents => false;

    protected abstract IEnumerable<RecipeField> Questions(RecipeAnswers answers);

    protected abstract ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster);

    protected internal IEnumerable<RecipeMachine> Servers(RecipeAnswers answers) => answers.Servers.Where(s => HasServers && !s.Blank);

    protected static IpResource Ip(string name, string text) => FieldText.SplitPrefix(text) is (var address, { } length)
        ? new IpResource { Name = name, Address = address, PrefixLength = length }
        : new IpResource { Name = name, Address = text };

    protected static IpResource Vip(RecipeAnswers answers) => Ip("vip", answers.Get(RecipeField.Vip));

    /// <summary>A redirect or a request to sign in is an answer too.</summary>
    protected static HealthCheck PageCheck(string path) =>
        DefaultClientChecks.Connect with { Type = CheckType.Negotiate, Service = "http", Request = path, Statuses = "200-499" };

    /// <summary>A VIP for a service that runs on every node.</summary>
    protected static Group Floating(IpResource vip, RecipeAnswers answers) => new()
    {
        Name = "vip",
        Resources = [vip],
        ClientCheck = answers.Get(TestedPort) is { Length: > 0 } port ? DefaultClientChecks.Connect with { Port = Number(port) } : null,
        MoveWhenNotServed = true,
    };

    protected static RecipeField TestedPort { get; } = new("TestedPort", "*/clientCheck/port", "443") { Optional = true };

    /// <summary>Text that is not a number becomes an invalid port, which validation reports.</summary>
    protected static int Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : -1;

    private IEnumerable<RecipeMachine> Hosts(RecipeAnswers answers) => answers.Hosts.Take(MaxHosts).Where(h => !h.Blank);

    private RecipeMachine Witness(RecipeAnswers answers) => OffersWitness ? answers.Witness : new();

    private bool Fences(RecipeAnswers answers) => OffersFencing && Hosts(answers).Any(h => h.Bmc.Length > 0);

    private List<Node> Nodes(RecipeAnswers answers) =>
    [
        .. Hosts(answers).Select((host, i) => Node(host, NodeRole.Director) with { Priority = i == 0 ? 110 : 100 }),
        .. Servers(answers).Where(s => s.Name.Length > 0).Select(s => Node(s, NodeRole.RealServer)),
        .. Witness(answers).Blank ? [] : new[] { Node(Witness(answers), NodeRole.Member) },
    ];

    private static Node Node(RecipeMachine machine, NodeRole role) =>
        new() { Name = machine.Name, Roles = [role], Addresses = [new NodeAddress(Path, machine.Address)] };

    private static FenceDevice FenceDevice(RecipeMachine host, RecipeAnswers answers) =>
        Safeguards.Ipmi(host.Name, host.Bmc, answers.Get(RecipeField.BmcUser), answers.Get(RecipeField.BmcPassword));
}
