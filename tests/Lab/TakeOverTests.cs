using System.Diagnostics;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Lab.Tests.Pair;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>An agent takes the IPVS table over from keepalived while a client is connected through it.</summary>
[Trait("Suite", "extended")]
public sealed class TakeOverTests : IDisposable
{
    private const string Vip = "10.77.0.50";

    /// <summary>Nothing listens on port 81, so keepalived leaves that server out.</summary>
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

    private Process? _agent;

    [Fact]
    public async Task The_table_and_its_connections_stay_and_a_dead_server_stays_out()
    {
        var (director, server) = (_network["d1"], _network["server"]);
        director.Run("sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward; ipvsadm -A -f 9");
        server.Run("ip", "route", "add", "default", "via", "10.77.1.1");
        server.Serve(80);
        using var keepalived = new Keepalived(director, $"virtual_server {Vip} 80 {{\nlb_algo rr\nlb_kind NAT\nprotocol TCP\nalpha\n"
            + "delay_loop 1\n" + string.Concat(Ports.Select(p => $"real_server 10.77.1.2 {p} {{\nTCP_CHECK {{\n}}\n}}\n")) + "}\n");
        Wait.Until(() => director.Run("ipvsadm", "-Sn").Contains("10.77.1.2:80", StringComparison.Ordinal), "keepalived's table");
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

    public void Dispose()
    {
        _agent?.Kill(entireProcessTree: true);
        _agent?.WaitForExit();
        _agent?.Dispose();
        _network.Dispose();
        Directory.Delete(_state, recursive: true);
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
