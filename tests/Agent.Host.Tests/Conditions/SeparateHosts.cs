using System.Diagnostics;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

/// <summary>
/// Hosts of a <see cref="TestNetwork"/> that also have a process table and a directory of their own, so that one tracked script,
/// process or file gives another result on each. The host after the last is the client.
/// </summary>
internal sealed class SeparateHosts : AgentCluster
{
    private const string Started = "/run/clusterportal-started";

    private readonly Dictionary<int, Process> _inits = [];

    public SeparateHosts(int hosts)
        : base(hosts)
    {
        Wrapper = Enter;
        Directory.CreateDirectory(Here);
        foreach (var host in Network.Hosts)
        {
            Directory.CreateDirectory(Own(host));
            File.WriteAllText(LogOf(host), "");
            // bash reaps orphans, as an init must: killall would count a zombie as running.
            var init = $"mkdir -p {Started} && mount -t tmpfs own {Started} && mount --bind {Own(host)} {Here} "
                + $"&& touch {Here}/booted && while :; do sleep 3600 & wait; done";
            _inits[host] = Process.Start("ip",
                ["netns", "exec", Network.Host(host), "unshare", "-pf", "--mount-proc", "--kill-child", "bash", "-c", init]);
            Until(() => File.Exists(Own(host, "booted")), $"host {host} does not boot");
        }
    }

    /// <summary>The path under which each host sees its own directory.</summary>
    public string Here => PathOf("here");

    /// <summary>A host's directory, or a file in it, as the test sees it.</summary>
    public string Own(int host, string file = "") => Path.Combine(PathOf($"host{host}"), file);

    public string[] Lines(int host, string file) => File.Exists(Own(host, file)) ? File.ReadAllLines(Own(host, file)) : [];

    public override string Run(int host, string line) =>
        Tool.InNamespace(Network.Host(host), line, _inits.ContainsKey(host) ? Enter(host) : []);

    /// <summary>The agent is the only child of nsenter.</summary>
    public void SignalAgent(int host, string signal)
    {
        var id = File.ReadAllText($"/proc/{this[host].Id}/task/{this[host].Id}/children");
        using var agent = Process.GetProcessById(int.Parse(id, provider: null));
        Tool.Signal(agent, signal);
    }

    /// <summary>Returns its exit code.</summary>
    public int WaitForAgentEnd(int host)
    {
        Until(() => this[host].HasExited, $"the agent of host {host} does not end");
        return this[host].ExitCode;
    }

    /// <summary>The host's agent finds the revision on its disk at a planned restart, and the others fetch it from there.</summary>
    public void Revise(int host, ClusterTopology topology)
    {
        Store(host, topology);
        Ask(host, "restart");
    }

    public void PowerOff(int host)
    {
        Network.Isolate(host);
        _inits[host].Kill();
    }

    /// <summary>Two directors and a voter, with heartbeats on eth1 and failback.</summary>
    public static ClusterTopology Trio(params Group[] groups) => new()
    {
        Name = "lab",
        Timing = new Timing { KeepaliveMs = 500, WarntimeMs = 1_500, DeadtimeMs = 4_000, InitdeadMs = 60_000 },
        Failback = new Failback { Mode = FailbackMode.On },
        Nodes = [.. Enumerable.Range(1, 3).Select(host => new Node
        {
            Name = AgentCluster.NameOf(host),
            Priority = 110 - (10 * host),
            Roles = [host <= 2 ? NodeRole.Director : NodeRole.Member],
            Addresses = [new NodeAddress("direct", $"10.88.1.{host}")],
        })],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
        Groups = groups,
    };

    protected override void Dispose(bool disposing)
    {
        foreach (var init in _inits.Values)
        {
            init.Kill();
            init.Dispose();
        }

        base.Dispose(disposing);
    }

    private string[] Enter(int host) =>
        ["nsenter", $"--pid=/proc/{_inits[host].Id}/ns/pid_for_children", $"--mount=/proc/{_inits[host].Id}/ns/mnt"];
}
