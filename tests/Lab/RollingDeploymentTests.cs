using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Lab.Tests;

/// <summary>Two directors with real agents and the kernel's IPVS, and four servers without agents, judged from the client.</summary>
[Trait("Suite", "extended")]
public sealed class RollingDeploymentTests(ITestOutputHelper output) : IDisposable
{
    private const string Vip = "192.168.2.254";
    private const string Answered = "HTTP/1.0 200 OK\r\n\r\n";

    /// <summary>Longer than the time between two checks, of which the last before a restart has passed.</summary>
    private static readonly TimeSpan Start = TimeSpan.FromSeconds(12);

    private static readonly string[] Servers = ["app1", "app2", "app3", "app4"];
    private static readonly int[] Ports = [80, 8080];

    private readonly LabNetwork _network = new(
    [
        ("lb1", ["192.168.2.1/24"], ["192.168.1.1/24"]),
        ("lb2", ["192.168.2.2/24"], ["192.168.1.2/24"]),
        .. Servers.Select(name => (name, new[] { $"{AddressOf(name)}/24" }, Array.Empty<string>())),
        ("client", ["192.168.2.100/24"], []),
    ]);

    private readonly ConcurrentQueue<string> _answers = [];
    private readonly List<SlowStartingServer> _servers = [];
    private volatile bool _isOver;

    [Fact]
    public void A_script_that_deploys_to_four_slowly_starting_servers_in_turn_loses_no_request()
    {
        _servers.AddRange(Servers.Select(Prepare));
        using var agents = new AgentCluster(_network.Cables)
        {
            // As in PairAgents: the lab has one slow processor.
            Wrapper = _ => ["prlimit", "--rtprio=0", "setpriv", "--bounding-set", "-sys_nice", "env", "DOTNET_TieredCompilation=1"],
        };
        Form(agents);
        agents.Until(() => Ports.All(port => Request(port).StartsWith("app", StringComparison.Ordinal)), "the VIP does not answer");
        var clients = Ports.Concat(Ports).Concat(Ports).Select(port => new Thread(() => KeepRequesting(port))).ToList();
        clients.ForEach(client => client.Start());
        try
        {
            agents.Until(() => HaveAllAnswered("v1"), "not every server answers");
            foreach (var (index, name) in Servers.Index())
            {
                var director = 1 + (index % 2); // the standby takes the commands too
                Assert.Contains($"{name} can be switched off.", agents.Command(director, $"out-of-service {name}"));
                _servers[index].Deploy(Start);
                output.WriteLine(agents.Command(director, $"in-service {name}"));
                Assert.True(_servers[index].IsReady, $"in-service has ended while {name} is starting");
            }

            agents.Until(() => HaveAllAnswered("v2"), "not every server answers with the new release");
        }
        finally
        {
            _isOver = true;
            clients.ForEach(client => client.Join());
        }

        output.WriteLine($"{_answers.Count} requests");
        var lost = _answers.Where(answer => !answer.StartsWith("app", StringComparison.Ordinal)).ToList();
        Assert.True(lost.Count == 0, $"{string.Join('\n', lost)}\n{agents.Logs()}");
    }

    public void Dispose()
    {
        _servers.ForEach(server => server.Dispose());
        _network.Dispose();
    }

    private static string AddressOf(string server) => $"192.168.2.{11 + Array.IndexOf(Servers, server)}";

    private static void Form(AgentCluster agents)
    {
        File.WriteAllText(agents.PathOf("farm.json"), CanonicalJson.Write(Topology()));
        agents.Command(1, $"init --node lb1 -f {agents.PathOf("farm.json")}");
        agents.Start(1);
        agents.WaitForStatus(1, "lb2 DOWN");
        agents.Command(2, $"join --node lb2 < {agents.StateOf(1)}/standalone/join-secret");
        agents.Start(2);
        agents.WaitForStatus(1, "2 of 2 votes");
        agents.WaitForStatus(2, "2 of 2 votes");
    }

    private static ClusterTopology Topology() => new()
    {
        Name = "farm",
        Timing = new() { KeepaliveMs = 1_000, WarntimeMs = 5_000, DeadtimeMs = 15_000, InitdeadMs = 120_000 },
        Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
        Paths = [new() { Name = "direct", Kind = PathKind.Unicast }],
        Nodes = [Director(1), Director(2)],
        Groups =
        [
            new() { Name = "web", Resources = [new IpResource { Name = "vip", Address = Vip }, new DirectorResource { Name = "ipvs" }] },
        ],
        VirtualServices = [.. Ports.Select(Service)],
    };

    private static Node Director(int host) =>
        new() { Name = $"lb{host}", Priority = 100 - host, Roles = [NodeRole.Director], Addresses = [new("direct", $"192.168.1.{host}")] };

    private static VirtualService Service(int port) => new()
    {
        Name = $"port{port}",
        Group = "web",
        Address = Vip,
        Port = port,
        Scheduler = "rr",
        // The servers live in the test's process, which a busy lab can stall for half a minute. That must not count as their failure.
        Check = new() { Type = CheckType.Negotiate, Service = "http", Request = "/", TimeoutMs = 8_000, FailureCount = 10 },
        RealServers = [.. Servers.Select(name => new RealServer { Name = name, Address = AddressOf(name) })],
    };

    /// <summary>For direct routing.</summary>
    private SlowStartingServer Prepare(string name)
    {
        _network[name].Run("sh", "-c",
            $"cd /proc/sys/net/ipv4/conf/all && echo 1 >arp_ignore && echo 2 >arp_announce && ip address add {Vip}/32 dev lo");
        return new(_network[name], Ports);
    }

    private bool HaveAllAnswered(string release) =>
        Servers.All(name => Ports.All(port => _answers.Contains($"{name} {release} on {port}", StringComparer.Ordinal)));

    private void KeepRequesting(int port)
    {
        while (!_isOver)
            _answers.Enqueue(Request(port));
    }

    /// <returns>Such as "app1 v2 on 80", or what went wrong.</returns>
    private string Request(int port)
    {
        using var socket = _network["client"].Do(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        var began = DateTime.UtcNow;
        socket.SendTimeout = 60_000; // limits the connect
        socket.ReceiveTimeout = 60_000;
        try
        {
            socket.Connect(IPAddress.Parse(Vip), port);
            socket.Send("GET /work HTTP/1.0\r\n\r\n"u8);
            using var reader = new StreamReader(new NetworkStream(socket));
            var answer = reader.ReadToEnd();
            return answer.StartsWith(Answered, StringComparison.Ordinal) ? $"{answer[Answered.Length..]} on {port}" : Lost(answer);
        }
        catch (Exception e) when (e is SocketException or IOException)
        {
            return Lost(e.Message);
        }

        string Lost(string why) => $"lost on {port} from {began:HH:mm:ss.fff} to {DateTime.UtcNow:HH:mm:ss.fff}: \"{why}\"";
    }
}
