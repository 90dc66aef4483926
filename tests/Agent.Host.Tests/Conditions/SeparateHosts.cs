using System.Diagnostics;
using System.Text.Json;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Tests.Namespaces;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

/// <summary>
/// Hosts of a <see cref="Namespaces.Lab"/> that also have a process table and a directory of their own, so that one tracked script,
/// process or file gives another result on each. The host after the last is the client.
/// </summary>
internal sealed class SeparateHosts : IDisposable
{
    private const string Started = "/run/clusterportal-started";

    private readonly TemporaryFolder _folder = new();
    private readonly Samples _samples = new();
    private readonly Dictionary<int, Process> _inits = [];
    private readonly Dictionary<int, Process> _agents = [];
    private readonly Lazy<VipObserver> _observer;
    private RevisionEnvelope? _revision;

    public SeparateHosts(int hosts)
    {
        Lab = new Lab(hosts);
        _observer = new(() => Lab.Observe(LabCluster.Vip));
        Directory.CreateDirectory(Here);
        foreach (var host in Lab.Hosts)
        {
            Directory.CreateDirectory(Own(host));
            File.WriteAllText(LogOf(host), "");
            // bash reaps orphans, as an init must: killall would count a zombie as running.
            var init = $"mkdir -p {Started} && mount -t tmpfs own {Started} && mount --bind {Own(host)} {Here} "
                + $"&& touch {Here}/booted && while :; do sleep 3600 & wait; done";
            _inits[host] = Process.Start("ip",
                ["netns", "exec", Lab.Host(host), "unshare", "-pf", "--mount-proc", "--kill-child", "bash", "-c", init]);
            Until(() => File.Exists(Own(host, "booted")), $"host {host} does not boot");
        }
    }

    public Lab Lab { get; }

    /// <summary>The path under which each host sees its own directory.</summary>
    public string Here => _folder["here"];

    public VipObserver Observer => _observer.Value;

    /// <summary>0: nobody answers for the VIP.</summary>
    public int Owner => Lab.Hosts.FirstOrDefault(host => Lab.Hardware(host).Equals(Observer.Owner));

    /// <summary>A host's directory, or a file in it, as the test sees it.</summary>
    public string Own(int host, string file = "") => Path.Combine(_folder[$"host{host}"], file);

    public string[] Lines(int host, string file) => File.Exists(Own(host, file)) ? File.ReadAllLines(Own(host, file)) : [];

    public string Run(int host, string line)
    {
        string[] enter = _inits.ContainsKey(host) ? Enter(host) : [];
        using var process =
            Process.Start(new ProcessStartInfo("ip", ["netns", "exec", Lab.Host(host), .. enter, "sh", "-ec", "exec 2>&1; " + line])
            {
                UseShellExecute = false,
                RedirectStandardOutput = true,
            })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException($"{line}: {output}");
    }

    /// <summary>The topology's nodes are the hosts, in order.</summary>
    public void StartAgents(ClusterTopology topology)
    {
        var keys = Samples.Keys();
        _revision = _samples.Revision(topology: topology);
        foreach (var host in Lab.Hosts)
        {
            var state = StateDirectory.Open(Directory.CreateDirectory(StateOf(host)).FullName);
            state.WriteIdentity(_samples.Identity(topology.Nodes[host - 1].Name));
            state.WriteKeyRing(keys);
            state.WriteRevision(_revision);
            StartAgent(host);
        }
    }

    public void StartAgent(int host) => _agents[host] = Lab.StartAgent(host, StateOf(host), LogOf(host), Enter(host));

    /// <summary>The agent is the only child of nsenter.</summary>
    public void SignalAgent(int host, string signal)
    {
        var id = File.ReadAllText($"/proc/{_agents[host].Id}/task/{_agents[host].Id}/children");
        using var agent = Process.GetProcessById(int.Parse(id, provider: null));
        Lab.Signal(agent, signal);
    }

    /// <summary>Returns its exit code.</summary>
    public int WaitForAgentEnd(int host)
    {
        Until(() => _agents[host].HasExited, $"the agent of host {host} does not end");
        return _agents[host].ExitCode;
    }

    /// <summary>A newer revision, on the host's disk alone.</summary>
    public void Store(int host, ClusterTopology topology)
    {
        _revision = _samples.Revision(_revision!.Number + 1, _revision.Hash, topology);
        StateDirectory.Open(StateOf(host)).WriteRevision(_revision);
    }

    /// <summary>The host's agent finds the revision on its disk at a planned restart, and the others fetch it from there.</summary>
    public void Revise(int host, ClusterTopology topology)
    {
        Store(host, topology);
        Ask(host, "restart");
    }

    public void PowerOff(int host)
    {
        Lab.Isolate(host);
        _inits[host].Kill();
    }

    public string Ask(int host, string verb, string? target = null)
    {
        try
        {
            return ControlClient.Ask(StateOf(host), new ControlRequest(verb, Target: target)).Text ?? "";
        }
        catch (AgentException)
        {
            return ""; // it is starting
        }
    }

    public NodeReport? Report(int host) =>
        Ask(host, "report") is { Length: > 0 } text ? JsonSerializer.Deserialize(text, ContractJson.Default.NodeReport) : null;

    public int Events(int host, string kind) =>
        File.ReadLines(LogOf(host)).Count(line => line.Contains($" {kind} ", StringComparison.Ordinal));

    public void WaitForOwner(int host) => Until(() => Owner == host, $"the owner is not host {host}");

    public void WaitForStatus(int host, string part) =>
        Until(() => Ask(host, "status").Contains(part, StringComparison.Ordinal), $"the status of host {host} lacks \"{part}\"");

    public void Until(Func<bool> condition, string otherwise) => LabCluster.Wait(condition, () =>
        $"{otherwise}\n" + string.Join('\n', _inits.Keys.SelectMany(host =>
            File.ReadLines(LogOf(host)).TakeLast(40).Prepend($"== host {host}").Append(Ask(host, "status")))));

    public void Dispose()
    {
        if (_observer.IsValueCreated)
            _observer.Value.Dispose();
        Lab.Dispose();
        foreach (var init in _inits.Values)
            init.Dispose();
        _folder.Dispose();
        _samples.Dispose();
    }

    /// <summary>Two directors and a voter, with heartbeats on eth1 and failback.</summary>
    public static ClusterTopology Trio(params Group[] groups) => new()
    {
        Name = "lab",
        Timing = new Timing { KeepaliveMs = 500, WarntimeMs = 1_500, DeadtimeMs = 3_000, InitdeadMs = 60_000 },
        Failback = new Failback { Mode = FailbackMode.On },
        Nodes = [.. Enumerable.Range(1, 3).Select(host => new Node
        {
            Name = LabCluster.NameOf(host),
            Priority = 110 - (10 * host),
            Roles = [host <= 2 ? NodeRole.Director : NodeRole.Member],
            Addresses = [new NodeAddress("direct", $"10.88.1.{host}")],
        })],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
        Groups = groups,
    };

    private string[] Enter(int host) =>
        ["nsenter", $"--pid=/proc/{_inits[host].Id}/ns/pid_for_children", $"--mount=/proc/{_inits[host].Id}/ns/mnt"];

    private string StateOf(int host) => _folder[$"{host}"];

    private string LogOf(int host) => _folder[$"{host}.log"];
}
