using System.Diagnostics;
using System.Net;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Tests.Support;

/// <summary>
/// Real agents on the hosts of a network, each with a state directory and a log. Once a test has asked who owns the VIP, an observer
/// keeps asking, and disposal fails if two hosts ever answered at once.
/// </summary>
public class AgentCluster : IDisposable
{
    public static readonly IPAddress Vip = IPAddress.Parse("10.88.0.50");

    private readonly TemporaryFolder _folder = new();
    private readonly Samples _samples = new();
    private readonly KeyRing _keys = Samples.Keys();
    private readonly Dictionary<int, Process> _agents = [];
    private readonly List<Process> _processes = [];
    private readonly List<string> _disks = [];
    private readonly Lazy<VipObserver> _observer;
    private ClusterTopology? _signed;

    public AgentCluster(int hosts)
        : this(new TestNetwork(hosts))
    {
    }

    /// <param name="network">Disposed with the cluster.</param>
    public AgentCluster(TestNetwork network)
    {
        Network = network;
        _observer = new(() => network.Observe(Observed));
    }

    public TestNetwork Network { get; }

    public IPAddress Observed { get; init; } = Vip;

    /// <value>Words before the agent's command on a host. What they name must exec or wait for the agent.</value>
    public Func<int, IReadOnlyList<string>> Wrapper { get; set; } = _ => [];

    /// <value>Further options of <c>run</c> on a host.</value>
    public Func<int, IReadOnlyList<string>> RunOptions { get; set; } = _ => [];

    /// <value>The newest revision that this cluster has stored on any host.</value>
    public RevisionEnvelope? Revision { get; private set; }

    public VipObserver Observer => _observer.Value;

    /// <value>The host that answers for the VIP; null: none. Every MAC address in the network ends with its host's number.</value>
    public int? Owner => Observer.Owner?.GetAddressBytes()[^1];

    public Process this[int host] => _agents[host];

    public static string NameOf(int host) => $"{(char)('a' + host - 1)}";

    /// <summary>The first two hosts are directors, in this order of priority. Heartbeats use the path "direct" on eth1.</summary>
    public static Node NodeOf(int host) => new()
    {
        Name = NameOf(host),
        Priority = 100 - (5 * host),
        Roles = [host <= 2 ? NodeRole.Director : NodeRole.Member],
        Addresses = [new NodeAddress("direct", $"10.88.1.{host}")],
    };

    /// <summary>A path for the caller's own files, removed with the cluster.</summary>
    public string PathOf(string name) => _folder[name];

    public string StateOf(int host) => _folder[$"{host}"];

    public string LogOf(int host) => _folder[$"{host}.log"];

    /// <summary>Starts an agent for each node, without a portal.</summary>
    /// <param name="hostOf">By default the nodes are the hosts, in order.</param>
    public void StartAll(ClusterTopology topology, Func<Node, int>? hostOf = null)
    {
        foreach (var (index, node) in topology.Nodes.Index())
        {
            var host = hostOf?.Invoke(node) ?? index + 1;
            Enrol(host, node.Name, topology);
            Start(host);
        }
    }

    /// <summary>Writes all that a host's agent needs to start without a portal.</summary>
    public void Enrol(int host, string node, ClusterTopology topology)
    {
        var state = StateDirectory.Open(Directory.CreateDirectory(StateOf(host)).FullName);
        if (state.ReadIdentity() is null)
            state.WriteIdentity(_samples.Identity(node));
        state.WriteKeyRing(_keys);
        state.WriteRevision(Sign(topology));
    }

    /// <summary>A newer revision on one host's disk, as if the portal had reached only that host.</summary>
    public void Store(int host, ClusterTopology topology) => StateDirectory.Open(StateOf(host)).WriteRevision(Sign(topology));

    /// <param name="stateDirectory">By default the host's own.</param>
    public void Start(int host, string? stateDirectory = null)
    {
        File.AppendAllText(LogOf(host), "");
        string[] options = ["--state-dir", stateDirectory ?? StateOf(host), .. RunOptions(host)];
        string[] command = [.. Wrapper(host), .. AgentProgram.Command, "run", .. options];
        // The agent writes the file itself. Through a pipe, its lines would wait for this process's thread pool.
        string[] arguments = ["-c", "exec \"$@\" >>\"$0\" 2>&1", LogOf(host), "ip", "netns", "exec", Network.Host(host), .. command];
        _processes.Add(_agents[host] = Process.Start("sh", arguments));
    }

    /// <summary>SIGKILL to the agent alone: its VIPs and the VIP filter stay in the kernel.</summary>
    public void Kill(int host)
    {
        _agents[host].Kill();
        Wait.Until(() => _agents[host].HasExited, $"the agent on host {host} ends at SIGKILL");
    }

    /// <summary>Puts a host's state on a disk of 2 MB, which a test can fill.</summary>
    public void MountSmallDisk(int host)
    {
        Tool.Run("mount", "-t", "tmpfs", "-o", "size=2m,mode=0700", "tmpfs", Directory.CreateDirectory(StateOf(host)).FullName);
        _disks.Add(StateOf(host));
    }

    /// <summary>Keeps a processor busy until the cluster ends.</summary>
    public void BurnProcessor() => _processes.Add(Process.Start("sh", ["-c", "while :; do :; done"]));

    /// <summary>Runs a shell line on a host and returns its output.</summary>
    public virtual string Run(int host, string line) => Tool.InNamespace(Network.Host(host), line);

    /// <summary>Runs the agent's command line on a host, and returns all that it prints.</summary>
    /// <param name="exitCode">Any other throws; null: any.</param>
    public string Command(int host, string line, int? exitCode = 0)
    {
        var said = Run(host, $"set +e; DOTNET_TieredCompilation=1 {string.Join(' ', AgentProgram.Command)} {line} "
            + $"--state-dir {StateOf(host)} 2>&1; printf %03d $?").TrimEnd();
        return exitCode is null || said[^3..] == $"{exitCode:000}" ? said[..^3]
            : throw new InvalidOperationException($"{line}: {said}\n{Logs()}");
    }

    /// <summary>What the agent answers; nothing while it starts, or if it refuses.</summary>
    public string Ask(int host, string verb, string? target = null) => Ask(host, new ControlRequest(verb, Target: target));

    public string Ask(int host, ControlRequest request)
    {
        try
        {
            return ControlClient.Ask(StateOf(host), request) is { Note: null } answer ? answer.Text ?? "" : "";
        }
        catch (AgentException)
        {
            return "";
        }
    }

    /// <summary>What the agent answers; a refusal throws.</summary>
    public string Order(int host, string verb) => Order(host, new ControlRequest(verb));

    public string Order(int host, ControlRequest request)
    {
        var answer = ControlClient.Ask(StateOf(host), request);
        return answer.Ok ? answer.Text ?? "" : throw new InvalidOperationException($"{request.Verb} on host {host}: {answer.Error}");
    }

    public NodeReport Report(int host) => JsonSerializer.Deserialize(Order(host, "report"), ContractJson.Default.NodeReport)!;

    /// <summary>Null while the agent starts.</summary>
    public NodeReport? TryReport(int host) =>
        Ask(host, "report") is { Length: > 0 } text ? JsonSerializer.Deserialize(text, ContractJson.Default.NodeReport) : null;

    /// <summary>The lines of a host's log with this kind of event.</summary>
    public IReadOnlyList<string> Events(int host, string kind) =>
        [.. File.ReadLines(LogOf(host)).Where(line => line.Contains($" {kind} ", StringComparison.Ordinal))];

    /// <summary>The last 200 lines of each agent.</summary>
    public string Logs() =>
        string.Join('\n', _agents.Keys.SelectMany(host => File.ReadLines(LogOf(host)).TakeLast(200).Prepend($"== host {host}")));

    /// <summary>A failure shows each agent's log and status.</summary>
    public void Until(Func<bool> condition, string otherwise) =>
        Wait.Until(condition, () => $"{otherwise}\n{Logs()}\n{string.Join('\n', _agents.Keys.Select(host => Ask(host, "status")))}");

    /// <param name="host">0: nobody.</param>
    public void WaitForOwner(int host) => Until(() => (Owner ?? 0) == host, $"host {host} does not answer for {Observed}");

    /// <summary>Until the newest process answers. A planned restart is two starts: the stand-in's, then the agent's own.</summary>
    /// <param name="starts">On this host, since the cluster began.</param>
    public void WaitForStarts(int host, int starts) => Until(
        () => Events(host, EventKind.AgentStarted) is var started && started.Count >= starts
            && Ask(host, "incarnation") is { Length: > 0 } now && started[^1].Contains(now, StringComparison.Ordinal),
        $"the agent on host {host} has not started {starts} times");

    public void WaitForStatus(int host, string part) =>
        Until(() => Ask(host, "status").Contains(part, StringComparison.Ordinal), $"the status of host {host} lacks \"{part}\"");

    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing)
    {
        if (_observer.IsValueCreated)
            Observer.Dispose();
        var duplicates =
            _observer.IsValueCreated && Observer.Doubles.Count > 0 ? $"{string.Join("; ", Observer.Doubles)}\n{Logs()}" : null;
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit(TimeSpan.FromSeconds(5));
            process.Dispose();
        }

        Network.Dispose();
        _disks.ForEach(disk => Tool.Run("umount", "--lazy", disk));
        _folder.Dispose();
        _samples.Dispose();
        if (duplicates is not null)
            throw new InvalidOperationException($"Two hosts answered for {Observed} at once: {duplicates}");
    }

    /// <summary>The same topology keeps its revision.</summary>
    private RevisionEnvelope Sign(ClusterTopology topology)
    {
        if (!ReferenceEquals(topology, _signed))
            Revision = _samples.Revision((Revision?.Number ?? 0) + 1, Revision?.Hash ?? "", _signed = topology);
        return Revision!;
    }
}
