using System.Diagnostics;
using System.Net;
using System.Text.Json;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

/// <summary>
/// Two directors and a voter with any VIPs, at default timing and with heartbeats on eth1. On eth0 each host also has fd88::i/64 and a
/// route to 10.78.0.0/16. The client keeps what it has learned about its neighbours as a router does, so only an announcement moves it.
/// </summary>
public sealed class VipCluster : IDisposable
{
    public const int Client = 4;

    private readonly TemporaryFolder _folder = new();
    private readonly Samples _samples = new();
    private readonly Dictionary<int, Process> _agents = [];

    public VipCluster()
    {
        for (var host = 1; host <= Client; host++)
            Run(host, $"ip address add fd88::{host}/64 dev eth0 nodad; ip route add 10.78.0.0/16 dev eth0");
        Run(Client, "for family in ipv4 ipv6; do echo 240 >/proc/sys/net/$family/neigh/eth0/delay_first_probe_time; done");
    }

    public Lab Lab { get; } = new(hosts: 3);

    public Process this[int host] => _agents[host];

    /// <summary>The address with this number, from 0, of a large set that is routed to eth0.</summary>
    public static IPAddress Numbered(int number, bool ipv6) =>
        IPAddress.Parse(ipv6 ? $"fd88::1:{number + 1:x}" : $"10.78.{number / 250}.{(number % 250) + 1}");

    /// <summary>A path for the caller's own files, gone with the cluster.</summary>
    public string PathOf(string name) => _folder[name];

    public void Start(IReadOnlyList<Group> groups, Func<ClusterTopology, ClusterTopology>? change = null, string[]? wrapper = null)
    {
        var topology = new ClusterTopology
        {
            Name = "lab",
            Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 2_000, DeadtimeMs = 3_000, InitdeadMs = 30_000 },
            Failback = new Failback { Mode = FailbackMode.On },
            Nodes = [.. Lab.Hosts.Select(NodeOf)],
            Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
            Groups = groups,
        };
        var revision = _samples.Revision(topology: change?.Invoke(topology) ?? topology);
        var keys = Samples.Keys();
        foreach (var host in Lab.Hosts)
        {
            var state = StateDirectory.Open(Directory.CreateDirectory(StateOf(host)).FullName);
            state.WriteIdentity(_samples.Identity(LabCluster.NameOf(host)));
            state.WriteKeyRing(keys);
            state.WriteRevision(revision);
            File.WriteAllText(LogOf(host), "");
            _agents[host] = Lab.StartAgent(host, StateOf(host), LogOf(host), wrapper ?? []);
        }
    }

    /// <summary>Runs a shell line on a host and returns its output.</summary>
    public string Run(int host, string line) => RunIn(Lab.Host(host), line);

    public static string RunIn(string space, string line)
    {
        using var process = Process.Start(new ProcessStartInfo("ip", ["netns", "exec", space, "sh", "-ec", "exec 2>&1; " + line])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
        })!;
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException($"{line}: {output}");
    }

    public string Ask(int host, ControlRequest request)
    {
        var answer = ControlClient.Ask(StateOf(host), request);
        return answer.Ok ? answer.Text ?? "" : throw new InvalidOperationException($"{request.Verb} on host {host}: {answer.Error}");
    }

    public NodeReport Report(int host) =>
        JsonSerializer.Deserialize(Ask(host, new ControlRequest("report")), ContractJson.Default.NodeReport)!;

    /// <summary>The nodes have agreed on the declared quorum rule, and this host has it on disk.</summary>
    public bool HasAgreedOnQuorum(int host) => StateDirectory.Open(StateOf(host)).ReadCore()?.Votes?.Since > 0;

    /// <summary>The lines of a host's log with this kind of event.</summary>
    public IReadOnlyList<string> Events(int host, string kind) =>
        [.. File.ReadLines(LogOf(host)).Where(line => line.Contains($" {kind} ", StringComparison.Ordinal))];

    /// <summary>The last 200 lines of each agent.</summary>
    public string Logs() =>
        string.Join('\n', _agents.Keys.SelectMany(host => File.ReadLines(LogOf(host)).TakeLast(200).Prepend($"== host {host}")));

    public void Dispose()
    {
        Lab.Dispose();
        _folder.Dispose();
        _samples.Dispose();
    }

    private static Node NodeOf(int host) => new()
    {
        Name = LabCluster.NameOf(host),
        Priority = 100 - (5 * host),
        Roles = host <= 2 ? [NodeRole.Director] : [NodeRole.Member],
        Addresses = [new NodeAddress("direct", $"10.88.1.{host}")],
    };

    private string StateOf(int host) => _folder[$"{host}"];

    private string LogOf(int host) => _folder[$"{host}.log"];
}
