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

    public abstract RecipeSketch Sketch { get; }

    public virtual bool HasServers => false;

    /// <summary>Two running copies would corrupt data, so the recipe asks for fence devices and offers no two-node quorum.</summary>
    public virtual bool ProtectsData => false;

    public virtual bool OffersFencing => ProtectsData;

    public virtual int MaxHosts => 16;

    /// <summary>Its VIP is routed, so it asks for the routing daemon.</summary>
    public virtual bool IsRouted => false;

    public virtual IReadOnlyList<ForwardingMethod> ForwardingMethods => Enum.GetValues<ForwardingMethod>();

    public IEnumerable<MachineRole> Roles => Enum.GetValues<MachineRole>().Where(role => role != MachineRole.Server || HasServers);

    public IReadOnlyList<RecipeField> Fields(RecipeAnswers answers)
    {
        var fields = Questions(answers).ToList();
        if (answers.SecondPath == SecondPath.Link)
            fields.Add(RecipeField.Link);
        if (Fences(answers))
            fields.AddRange(RecipeField.BmcUser, RecipeField.BmcPassword);
        return fields;
    }

    /// <summary>The rows that this recipe shows and uses. The others are kept for a return to another recipe.</summary>
    public IEnumerable<RecipeMachine> Rows(RecipeAnswers answers) =>
        answers.Machines.Where(machine => machine.IsHost || Roles.Contains(machine.Role));

    public bool IsTwoNode(RecipeAnswers answers) => Agents(answers).Count == 2 && !ProtectsData;

    /// <summary>The key of a text that says what is still to be answered; null if nothing is.</summary>
    public virtual string? Missing(RecipeAnswers answers)
    {
        var hosts = Hosts(answers);
        var agents = Agents(answers);
        if (answers.Name.Length == 0 || Fields(answers).Any(f => !f.Optional && answers.Get(f).Length == 0))
            return "New_MissingFields";
        if (agents.Count == 0 || agents.Exists(machine => !machine.Complete))
            return "New_MissingNodes";
        if (hosts.Count < (HasServers ? 1 : 2))
            return HasServers ? "New_MissingDirector" : "New_MissingHosts";
        if (hosts.Count > MaxHosts)
            return "New_TooManyHosts";
        if (Witnesses(answers).Count > 1)
            return "New_TooManyWitnesses";
        if (HasServers && !Servers(answers).Any())
            return NeedsAgents ? "New_MissingServerNames" : "New_MissingServers";
        if (NeedsAgents && Servers(answers).Any(server => !server.Complete))
            return "New_MissingServerNames";
        if (Servers(answers).Any(server => server.Address.Length == 0))
            return "New_MissingServers";
        if (answers.SecondPath == SecondPath.Network && agents.Exists(machine => machine.SecondAddress.Length == 0))
            return "New_MissingSecond";
        if (Fences(answers) && hosts.Exists(h => h.Bmc.Length == 0))
            return "New_MissingBmc";
        return ProtectsData && agents.Count < 3 ? "New_MissingVoter" : null;
    }

    public ClusterTopology Build(RecipeAnswers answers)
    {
        var cluster = new ClusterTopology
        {
            Name = answers.Name,
            Quorum = QuorumOf(answers),
            Failback = new Failback { Mode = answers.FailsBack ? FailbackMode.On : FailbackMode.Off },
            Paths = [new HeartbeatPath { Name = Path, Kind = PathKind.Unicast }],
            Nodes = [.. Agents(answers).Select(machine => NodeOf(machine, answers))],
            Routing = IsRouted ? new BgpRouting { Daemon = answers.Daemon } : null,
            FenceDevices = Fences(answers) ? [.. Hosts(answers).Select(host => FenceDevice(host, answers))] : [],
        };
        return AddService(answers, AddSecondPath(answers, cluster));
    }

    /// <summary>The machines that run an agent, in the order of the topology's nodes.</summary>
    internal List<RecipeMachine> Agents(RecipeAnswers answers) => [.. Entered(answers).Where(machine => RunsAgent(machine, answers))];

    /// <summary>The real servers run resources, so each needs an agent.</summary>
    internal virtual bool NeedsAgents => false;

    internal bool RunsAgent(RecipeMachine machine, RecipeAnswers answers)
    {
        if (machine.Role != MachineRole.Server)
            return true;
        return machine.Name.Length > 0 && (NeedsAgents || answers.ServersRunAgents);
    }

    protected abstract IEnumerable<RecipeField> Questions(RecipeAnswers answers);

    protected abstract ClusterTopology AddService(RecipeAnswers answers, ClusterTopology cluster);

    protected internal IEnumerable<RecipeMachine> Servers(RecipeAnswers answers) => Entered(answers).Where(IsServer);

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

    private IEnumerable<RecipeMachine> Entered(RecipeAnswers answers) => Rows(answers).Where(machine => !machine.Blank);

    private List<RecipeMachine> Hosts(RecipeAnswers answers) => [.. Entered(answers).Where(machine => machine.IsHost)];

    private List<RecipeMachine> Witnesses(RecipeAnswers answers) => [.. Entered(answers).Where(m => m.Role == MachineRole.Witness)];

    private bool IsServer(RecipeMachine machine) => HasServers && machine.IsServer;

    private bool Fences(RecipeAnswers answers) => OffersFencing && Hosts(answers).Exists(h => h.Bmc.Length > 0);

    private Quorum QuorumOf(RecipeAnswers answers)
    {
        if (IsTwoNode(answers))
            return new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = answers.AcceptSplitRisk };
        if (Witnesses(answers) is [var witness])
            return new Quorum { Policy = QuorumPolicy.Witness, Witness = witness.Name };
        return new Quorum();
    }

    private Node NodeOf(RecipeMachine machine, RecipeAnswers answers)
    {
        var node = new Node { Name = machine.Name, Roles = [.. RolesOf(machine)], Addresses = [new NodeAddress(Path, machine.Address)] };
        var isPreferred = machine == Hosts(answers).FirstOrDefault();
        return isPreferred ? node with { Priority = 110 } : node;
    }

    private IEnumerable<NodeRole> RolesOf(RecipeMachine machine)
    {
        if (machine.IsHost)
            yield return NodeRole.Director;
        if (IsServer(machine))
            yield return NodeRole.RealServer;
        if (machine.Role == MachineRole.Witness)
            yield return NodeRole.Member;
    }

    private ClusterTopology AddSecondPath(RecipeAnswers answers, ClusterTopology cluster) => answers.SecondPath switch
    {
        SecondPath.Link => AddLink(answers.Get(RecipeField.Link), cluster),
        SecondPath.Network => Safeguards.WithSecondPath(cluster, node => Agents(answers).First(m => m.Name == node.Name).SecondAddress),
        _ => cluster,
    };

    /// <summary>Only the hosts are on the link. Unless the other nodes say so, they warn that its interface is missing.</summary>
    private static ClusterTopology AddLink(string name, ClusterTopology cluster)
    {
        var absent = new Dictionary<string, string>(StringComparer.Ordinal) { [name] = LocalInterfaces.None };
        return cluster with
        {
            Paths = [.. cluster.Paths, new HeartbeatPath { Name = "second", Kind = PathKind.Broadcast, Interface = name }],
            Nodes = [.. cluster.Nodes.Select(node => node.Roles.Contains(NodeRole.Director) ? node : node with { Interfaces = absent })],
        };
    }

    private static FenceDevice FenceDevice(RecipeMachine host, RecipeAnswers answers) =>
        Safeguards.Ipmi(host.Name, host.Bmc, answers.Get(RecipeField.BmcUser), answers.Get(RecipeField.BmcPassword));
}
