using System.Diagnostics;
using System.Text.Json;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;
using static ClusterPortal.Machines.Tests.GuestCluster;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>Guests with the names and addresses of a topology, on eth0, and the faults that a node can suffer.</summary>
internal sealed class ExampleCluster : IDisposable
{
    private readonly ITestOutputHelper _output;
    private readonly List<(string Name, string Address)> _hosts;
    private readonly Samples _portal = new();
    private RevisionEnvelope? _revision;
    private string _bootBeforeFault = "";

    /// <param name="others">Guests without an agent.</param>
    public ExampleCluster(ClusterTopology topology, ITestOutputHelper output, (string Name, string Address)[]? others = null,
        (string, string)? image = null)
    {
        _output = output;
        _hosts = [.. topology.Nodes.Select(n => (n.Name, n.Addresses[0].Address)), .. others ?? []];
        Topology = ForLab(topology);
        Lab = new MachineLab(_hosts.Count, image ?? MachineLab.WithServices, ("MACHINES_LIFE", "7200"));
        Ip("address", "add", "192.0.2.254/24", "dev", "eth0");
    }

    public MachineLab Lab { get; }

    public ClusterTopology Topology { get; private set; }

    public static ClusterTopology Example(string name) =>
        CanonicalJson.Read(Yaml.ToJson(File.ReadAllText(Path.Combine(MachineLab.Repository, "examples", name + ".yaml"))));

    public int GuestOf(string node) => _hosts.FindIndex(h => h.Name == node) + 1;

    public string NodeOf(int guest) => _hosts[guest - 1].Name;

    public string Run(string node, string lines) => Lab.Run(GuestOf(node), lines);

    public string? Try(string node, string line) => Lab.Try(GuestOf(node), line);

    /// <summary>Names each guest, and runs its lines; all guests at once.</summary>
    public void Prepare(Func<string, string> lines) => Parallel.ForEach(_hosts, host =>
    {
        if (Topology.FenceDevices.Count > 0)
            Lab.InstallFenceAgent(GuestOf(host.Name));
        Run(host.Name, $"""
            echo {host.Name} >/etc/hostname
            hostname {host.Name}
            printf '{string.Concat(_hosts.Select(h => $"{h.Address} {h.Name}\\n"))}' >>/etc/hosts
            printf 'iface eth0 inet static\n address {host.Address}/24\n' >>/etc/network/interfaces.d/eth0
            ip address add {host.Address}/24 broadcast + dev eth0
            {lines(host.Name)}
            sync
            """);
    });

    public void Start()
    {
        Lab.StartAgents(Topology, _portal, _revision = _portal.Revision(topology: Topology));
        WaitUntilWhole();
    }

    /// <summary>The agents start beside a predecessor, with the topology that was imported from it.</summary>
    public void Observe(ClusterTopology imported) =>
        Lab.StartAgents(Topology = ForLab(imported), _portal, _revision = _portal.Revision(topology: Topology));

    /// <summary>One node reads the revision from its disk at a planned restart, and the others fetch it from there.</summary>
    public void Revise(string node, ClusterTopology topology)
    {
        using var folder = new TemporaryFolder();
        _revision = _portal.Revision(_revision!.Number + 1, _revision.Hash, topology);
        StateDirectory.Open(folder.Path).WriteRevision(_revision);
        Lab.Copy(GuestOf(node), $"/var/lib/{Unit}", folder["revision.json"]);
        Lab.Until(() => Try(node, $"{Unit} restart") is not null, $"the agent on {node} does not restart");
    }

    /// <summary>Gives the guest an identity.json as from another enrolment under the node's name.</summary>
    public void CopyNewIdentity(string node, string target)
    {
        using var folder = new TemporaryFolder();
        StateDirectory.Open(folder.Path).WriteIdentity(_portal.Identity(node));
        Lab.Copy(GuestOf(node), target, folder["identity.json"]);
    }

    /// <summary>Returns when all guests have booted again, with their cables plugged in.</summary>
    public void CutAllPower(Action? meanwhile = null)
    {
        Parallel.ForEach(Lab.Guests, Lab.PowerOff);
        meanwhile?.Invoke();
        Parallel.ForEach(Lab.Guests, Lab.PowerOn);
        Lab.Until(() => _hosts.TrueForAll(host => Report(host.Name) is not null), "not all agents run after the power loss");
    }

    public bool HasNewestRevision(string node) => Report(node)?.RevisionNumber == _revision!.Number;

    public void Plug(string node, string network, bool plugged) =>
        Ip(["link", "set", $"g{GuestOf(node)}e{network[^1]}", .. plugged ? (string[])["master", network] : ["nomaster"]]);

    /// <summary>Every node is in the view and holds a lease, and none of its groups is on its way.</summary>
    public void WaitUntilWhole() => Lab.Until(
        () => Topology.Nodes.All(n => Report(n.Name) is { Membership: { MayRun: true } view } report
            && view.ViewMembers.Count == Topology.Nodes.Count
            && report.Groups.All(g => g.State is GroupState.Started or GroupState.Stopped)),
        "the cluster is not whole");

    public NodeReport? Report(string node) =>
        Try(node, $"{Unit} status --json") is { } json ? JsonSerializer.Deserialize(json, ContractJson.Default.NodeReport) : null;

    public bool Runs(string node, string group) => Report(node)?.Groups.Any(g => g.Group == group && g.State == GroupState.Started) == true;

    public bool Warns(string node, string code) => Report(node)?.Warnings.Any(w => w.StartsWith(code, StringComparison.Ordinal)) == true;

    /// <summary>Whether the node has lost its power since the fault began.</summary>
    public bool WasOff(string node) => !Lab.IsOn(GuestOf(node)) || BootOf(node) != _bootBeforeFault;

    public void Cause(Fault fault, string node)
    {
        _bootBeforeFault = BootOf(node)!;
        switch (fault)
        {
            case Fault.Standby: Run(node, $"{Unit} standby --no-wait"); break;
            case Fault.CleanPowerOff: Try(node, "systemctl start --no-block --job-mode=replace-irreversibly poweroff.target"); break;
            case Fault.PowerCut: Lab.PowerOff(GuestOf(node)); break;
            case Fault.HungAgent: Run(node, $"systemctl kill --kill-whom=main --signal=STOP {Unit}"); break;
            case Fault.Partition: Ip("link", "set", $"g{GuestOf(node)}e0", "nomaster"); break;
        }
    }

    public void Repair(Fault fault, string node)
    {
        var guest = GuestOf(node);
        if (fault == Fault.CleanPowerOff)
            Lab.Until(() => !Lab.IsOn(guest), $"{node} has not powered off");
        // The fence device switches the node on again, with its cable plugged in.
        if (Topology.FenceDevices.Count == 0 || fault is Fault.Standby or Fault.CleanPowerOff)
        {
            switch (fault)
            {
                case Fault.Standby: Run(node, $"{Unit} online"); break;
                case Fault.HungAgent: Run(node, $"systemctl kill --kill-whom=main --signal=CONT {Unit}"); break;
                case Fault.Partition: Ip("link", "set", $"g{guest}e0", "master", "eth0"); break;
                default: Lab.PowerOn(guest); break;
            }
        }

        Lab.Until(() => Lab.IsOn(guest), $"{node} stays off");
        Lab.WaitForBoot(guest);
    }

    /// <summary>Counts the machines that answer a broadcast ARP request.</summary>
    public void AssertOneOwner(string vip)
    {
        var replies = Command("ip", "netns", "exec", Lab.Name, "busybox", "arping", "-b", "-c", "3", "-I", "eth0", vip).Split('\n')
            .Where(line => line.Contains("reply from", StringComparison.Ordinal));
        Assert.Single(replies.Select(line => line.Split('[', ']')[1]).Distinct());
    }

    public void Say(string line) => _output.WriteLine($"{DateTime.UtcNow:HH:mm:ss} {line}");

    public string? BootOf(string node) => Try(node, "cat /proc/sys/kernel/random/boot_id");

    public void Dispose()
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

    private void Ip(params string[] arguments) => Command("ip", ["-n", Lab.Name, .. arguments]);

    private static string Command(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { UseShellExecute = false, RedirectStandardOutput = true })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{program} {string.Join(' ', arguments)} ended with {process.ExitCode}: {output}");
        return output;
    }
}
