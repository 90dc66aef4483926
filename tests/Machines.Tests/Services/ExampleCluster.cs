using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;
using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>Guests with the names and addresses of a topology, on eth0. Where a guide runs, prefer <see cref="GuideCluster"/>.</summary>
internal sealed class ExampleCluster : ServiceCluster
{
    private readonly List<(string Name, string Address)> _hosts;
    private readonly Samples _portal = new();

    /// <param name="others">Guests without an agent.</param>
    public ExampleCluster(ClusterTopology topology, ITestOutputHelper output, (string Name, string Address)[]? others = null,
        string packages = MachineLab.ServicePackages, int? kernels = null)
        : base(output)
    {
        _hosts = [.. topology.Nodes.Select(n => (n.Name, n.Addresses[0].Address)), .. others ?? []];
        Topology = ForLab(topology);
        Lab = new MachineLab(_hosts.Count, kernels, packages, lifeSeconds: 7200, _hosts.Select(host => $"{host.Name}={host.Address}"));
        Ip("address", "add", "192.0.2.254/24", "dev", "eth0");
    }

    public MachineLab Lab { get; }

    public override string ClientNetwork => Lab.Name;

    public override string Switches => Lab.Name;

    public override string BeaconAddress => "10.77.2.254";

    protected override string VipSwitch => "eth0";

    public static ClusterTopology Example(string name) =>
        CanonicalJson.Read(Yaml.ToJson(File.ReadAllText(Path.Combine(MachineLab.Repository, "examples", name + ".yaml"))));

    public int GuestOf(string node) => _hosts.FindIndex(h => h.Name == node) + 1;

    public override string NodeOf(int number) => _hosts[number - 1].Name;

    public override string Run(string node, string lines) => Lab.Run(GuestOf(node), lines);

    public override string? Try(string node, string line) => Lab.Try(GuestOf(node), line);

    /// <summary>Runs the lines of all guests at once.</summary>
    public void Prepare(Func<string, string> lines) => Parallel.ForEach(_hosts, host =>
    {
        if (Topology.FenceDevices.Count > 0)
            Lab.InstallFenceAgent(GuestOf(host.Name));
        Run(host.Name, $"{lines(host.Name)}\nsync -f /");
    });

    public void Start()
    {
        Lab.StartAgents(Topology, _portal, _portal.Revision(topology: Topology));
        WaitUntilWhole();
    }

    /// <summary>The agents start beside a predecessor, with the topology that was imported from it.</summary>
    public void Observe(ClusterTopology imported) =>
        Lab.StartAgents(Topology = ForLab(imported), _portal, _portal.Revision(topology: Topology));

    public void Plug(string node, string network, bool plugged) =>
        Ip(["link", "set", $"g{GuestOf(node)}e{network[^1]}", .. plugged ? (string[])["master", network] : ["nomaster"]]);

    public override void Connect(string node, bool connected) => Plug(node, "eth0", connected);

    public override bool IsOn(string node) => Lab.IsOn(GuestOf(node));

    public override void PowerOff(string node) => Lab.PowerOff(GuestOf(node));

    public override void PowerOn(string node) => Lab.PowerOn(GuestOf(node));

    public override void Until(Func<bool> condition, string otherwise) => Lab.Until(condition, otherwise);

    public override void Dispose()
    {
        Lab.Dispose();
        _portal.Dispose();
    }

    /// <summary>Guests are slow, their power switch is not IPMI, and the tests partition them by cutting one cable.</summary>
    private static ClusterTopology ForLab(ClusterTopology topology) => topology with
    {
        Paths = [.. topology.Paths.Where(path => path.Name != "backup")],
        Nodes = [.. topology.Nodes.Select(node => node with { Addresses = [.. node.Addresses.Where(a => a.Path != "backup")] })],
        Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 5_000, DeadtimeMs = 10_000, InitdeadMs = 120_000 },
        Groups = [.. topology.Groups.Select(group => group with { Resources = [.. group.Resources.Select(Slow)] })],
        FenceDevices = [.. topology.FenceDevices.Select(device => new FenceDevice
        {
            Name = device.Name,
            Agent = "fence_machines",
            Nodes = device.Nodes,
            Plugs = topology.Nodes.Index().Where(n => device.Nodes.Contains(n.Item.Name))
                .ToDictionary(n => n.Item.Name, n => $"{n.Index + 1}"),
        })],
    };

    private static Resource Slow(Resource resource) => resource is not (OcfResource or PrimaryResource) ? resource : resource with
    {
        StartTimeoutMs = 240_000,
        StopTimeoutMs = 240_000,
        MonitorTimeoutMs = 120_000,
        MonitorIntervalMs = resource.MonitorIntervalMs == 0 ? 0 : 60_000,
    };

    private void Ip(params string[] arguments) => Tool.Run("ip", ["-n", Lab.Name, .. arguments]);
}
