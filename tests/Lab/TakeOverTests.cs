using System.Diagnostics;
using System.Text.Json;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Lab.Tests.Pair;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>An agent watches keepalived's IPVS table, and takes it over, while a client is connected through it.</summary>
[Trait("Suite", "extended")]
public sealed class TakeOverTests : IDisposable
{
    private const string Vip = "10.77.0.50";

    /// <summary>While nothing listens on port 81, keepalived leaves that server out.</summary>
    private static readonly int[] Ports = [80, 81];

    private static readonly ClusterTopology Topology = new()
    {
        Name = "lab",
        Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 10_000, DeadtimeMs = 20_000, InitdeadMs = 60_000 },
        Nodes = [new Node { Name = "d1", Roles = [NodeRole.Director] }],
        Groups =
        [
            new Group
            {
                Name = "web",
                Resources = [new IpResource { Name = "ip", Address = Vip, PrefixLength = 24 }, new DirectorResource { Name = "table" }],
            },
        ],
        VirtualServices =
        [
            new VirtualService
            {
                Name = "web",
                Group = "web",
                Address = Vip,
                Port = 80,
                Scheduler = "rr",
                RealServers =
                    [.. Ports.Select(p => new RealServer { Address = "10.77.1.2", Port = p, Forwarding = ForwardingMethod.Masq })],
            },
        ],
    };

    private readonly string _state = Directory.CreateTempSubdirectory("cplab-").FullName;
    private readonly LabNetwork _network = new(
        ("d1", ["10.77.0.1/24", Vip + "/24"], ["10.77.1.1/24"]), ("client", ["10.77.0.9/24"], []), ("server", [], ["10.77.1.2/24"]));

    private Keepalived? _keepalived;
    private Process? _agent;

    [Fact]
    public async Task The_table_and_its_connections_stay_and_a_dead_server_stays_out()
    {
        var director = _network["d1"];
        StartKeepalived();
        var table = director.SavedServices();
        using var connection = _network["client"].Connect(Vip, 80)!;

        StartAgent(director);
        List<string> findings = [];
        var nodes = new CutOverNodes(
            (_, command) => Task.Run(() => ControlClient.CutOver(_state, command)), TimeProvider.System, CancellationToken.None)
        {
            LongestAbsence = TimeSpan.FromMinutes(3),
            Found = found => findings.AddRange(found.Select(finding => finding.ToString())),
        };
        await new TakeOver(Topology, revision: 1, nodes).RunAsync();

        Assert.Contains("d1: The IPVS service 9 is not in the topology. It stays, without health checks.", findings);
        Assert.Contains($"d1: IPVS {Vip}:80, server 10.77.1.2:81: is missing", findings);
        Assert.True(connection.Goes("on"));
        Assert.Equal(table, director.SavedServices());
    }

    [Fact]
    public void An_observer_shows_the_table_its_traffic_and_a_server_that_keepalived_takes_out()
    {
        var director = _network["d1"];
        StartKeepalived();
        using var secondServer = Process.Start(
            "ip", ["netns", "exec", _network["server"].Namespace, "busybox", "nc", "-ll", "-p", "81", "-e", "true"]);
        try
        {
            Wait.Until(() => Has(81), "keepalived has added the second server");
            var table = director.Run("ipvsadm", "-Sn");
            StartAgent(director);
            WaitForStatus("check       web 10.77.1.2:81 up: in the IPVS table");
            Assert.Equal(["10.77.1.2:80", "10.77.1.2:81"], WatchedService().Destinations.Select(server => server.Remote).Order());
            Assert.Equal(table, director.Run("ipvsadm", "-Sn"));
        }
        finally
        {
            secondServer.Kill();
        }

        Wait.Until(() => !Has(81), "keepalived has taken the second server out");
        var reduced = director.Run("ipvsadm", "-Sn");
        WaitForStatus("check       web 10.77.1.2:81 down: not in the IPVS table");
        WaitForStatus(ProblemCode.ServerDown);
        WaitForStatus("owner       web: d1");
        AssertThatAClientIsCounted();
        Assert.Equal(reduced, director.Run("ipvsadm", "-Sn"));
    }

    public void Dispose()
    {
        _agent?.Kill(entireProcessTree: true);
        _agent?.WaitForExit();
        _agent?.Dispose();
        _keepalived?.Dispose();
        _network.Dispose();
        Directory.Delete(_state, recursive: true);
    }

    /// <summary>Returns when the first real server is in the table. The service with the mark 9 is somebody else's.</summary>
    private void StartKeepalived()
    {
        var director = _network["d1"];
        var server = _network["server"];
        director.Run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward; ipvsadm -A -f 9");
        server.Run("ip", "route", "add", "default", "via", "10.77.1.1");
        server.Serve(80);
        _keepalived = new Keepalived(director, $"virtual_server {Vip} 80 {{\nlb_algo rr\nlb_kind NAT\nprotocol TCP\nalpha\n"
            + "delay_loop 1\n" + string.Concat(Ports.Select(p => $"real_server 10.77.1.2 {p} {{\nTCP_CHECK {{\n}}\n}}\n")) + "}\n");
        Wait.Until(() => Has(80), "keepalived's table");
    }

    private bool Has(int port) => _network["d1"].Run("ipvsadm", "-Sn").Contains($"10.77.1.2:{port}", StringComparison.Ordinal);

    /// <summary>The count is exact, so the agent has sent nothing through the table itself.</summary>
    private void AssertThatAClientIsCounted()
    {
        using var connection = _network["client"].Connect(Vip, 80)!;
        Assert.True(connection.Goes("on"));
        Wait.Until(() => WatchedService().Destinations is [{ Remote: "10.77.1.2:80", ActiveConnections: 1, Statistics.OutBytes: > 0 }]);
        Wait.Until(() => WatchedService().Statistics is { Connections: 1, InBytes: > 0, OutBytes: > 0 });
    }

    private ServiceReport WatchedService()
    {
        var report = JsonSerializer.Deserialize(Ask("report"), ContractJson.Default.NodeReport)!;
        Assert.True(report.CutOver?.Observing);
        Assert.Equal(TableKind.Kernel, report.Table.Kind);
        return report.Table.Services.Single(service => service.Name == "web");
    }

    private void WaitForStatus(string text) => Wait.Until(
        () => Ask("status").Contains(text, StringComparison.Ordinal), () => $"status lacks {text}:\n{Ask("status")}", pauseMs: 200);

    /// <summary>Empty until the agent answers.</summary>
    private string Ask(string verb)
    {
        try
        {
            return ControlClient.Ask(_state, new ControlRequest(verb)).Text!;
        }
        catch (AgentException e) when (e.ExitCode == ExitCodes.NotRunning)
        {
            return "";
        }
    }

    private void StartAgent(LabHost host)
    {
        using var portal = new Samples();
        var state = StateDirectory.Open(_state);
        state.WriteIdentity(portal.Identity(host.Name));
        state.WriteKeyRing(Samples.Keys());
        state.WriteRevision(portal.Revision(topology: Topology));
        string[] agent = ["env", "DOTNET_TieredCompilation=1", .. AgentProgram.Command];
        _agent = Process.Start("ip", ["netns", "exec", host.Namespace, .. agent, "run", "--state-dir", _state]);
    }
}
