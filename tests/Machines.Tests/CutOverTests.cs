using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;
using static ClusterPortal.Machines.Tests.GuestCluster;
using static ClusterPortal.Machines.Tests.Predecessors;

namespace ClusterPortal.Machines.Tests;

/// <summary>Observing, taking over and handing back under systemd, while a client is connected.</summary>
public sealed class CutOverTests : IDisposable
{
    private const string Snapshot = "ip -4 address; ipvsadm -Sn; nft list ruleset; systemctl show -p MainPID web";

    private static readonly Resource Address = new IpResource { Name = "ip", Address = Vip, PrefixLength = 24, Interface = "eth0" };
    private static readonly Resource Web = Patient(new SystemdResource { Name = "web", Unit = "web" });
    private static readonly Resource Director = new DirectorResource { Name = "director", VirtualServices = ["echo"] };

    private readonly ITestOutputHelper _output;
    private readonly MachineLab _lab;
    private readonly Predecessors _setup;

    public CutOverTests(ITestOutputHelper output)
    {
        _output = output;
        _lab = new MachineLab(guests: 2, packages: Packages);
        _setup = new Predecessors(_lab.Name);
    }

    [RootFact]
    public async Task Keepalived_is_replaced_and_restored()
    {
        OnBoth(guest => $"{_setup.Common}\n{Keepalived(guest)}");
        await CutOverAsync("keepalived", Address, Director);
    }

    [RootFact]
    public async Task Heartbeat_with_ldirectord_is_replaced_and_restored()
    {
        OnBoth(_ => $"{_setup.Common}\n{_setup.Heartbeat}");
        await CutOverAsync("heartbeat", Address, Web, Director);
        _lab.Run(1, "/etc/ha.d/resource.d/ldirectord lab.cf status");
    }

    [RootFact]
    public async Task Pacemaker_is_replaced_and_restored()
    {
        OnBoth(_ => $"{_setup.Common}\n{_setup.Pacemaker}\nsystemd-run --quiet busybox nc -ll -p 7 -e /bin/cat");
        _lab.Until(() => _lab.Try(1, $"crm_mon -1 | grep 'Online: . {_lab.Name}1 {_lab.Name}2'") is not null, "Pacemaker has not started");
        _lab.Run(1, _setup.PacemakerResources);
        await CutOverAsync("pacemaker", Address, Web);
        Assert.Equal("false", _lab.Run(1, "crm_attribute --name maintenance-mode --query --quiet"));
    }

    public void Dispose() => _lab.Dispose();

    private async Task CutOverAsync(string unit, params Resource[] resources)
    {
        var ready = $"ip address | grep {Vip}" + (resources.Contains(Web) ? " && systemctl is-active web" : "")
            + (resources.Contains(Director) ? $" && ipvsadm -Sn | grep '{Backend}.* -w 1'" : "");
        _lab.Until(() => _lab.Try(1, ready) is not null && !StandbyHasVip(), $"{unit} does not serve");
        var (topology, before, service) = (Topology(resources), _lab.Run(1, Snapshot), _lab.Run(1, "systemctl show -p MainPID web"));
        var table = _lab.Run(1, "ipvsadm -Sn");
        using var client = new VipConnection(_lab, Vip);
        await client.EchoAsync();
        _lab.Run(2, "systemd-run --quiet --property=StandardOutput=file:/run/addresses ip monitor address");

        _lab.StartAgents(topology);
        OnBoth(_ => $"systemctl restart {Unit}");
        var nodes = new CutOverNodes((node, step) => _lab.CutOverAsync(node[^1] - '0', step), TimeProvider.System, CancellationToken.None)
        {
            Progress = (phase, state) => _output.WriteLine($"{DateTime.UtcNow:T} {phase}: {state}"),
            Found = findings => _output.WriteLine(string.Join('\n', findings)),
        };
        await new TakeOver(topology, revision: 1, nodes).CheckAsync();
        Assert.Equal(before, _lab.Run(1, Snapshot));

        await new TakeOver(topology, revision: 1, nodes).RunAsync();
        await client.EchoAsync();
        await CountPingsAsync(client, "take-over", mayLose: false);
        Assert.Equal((table, false), (_lab.Run(1, "ipvsadm -Sn"), StandbyHasVip()));
        OnBoth(_ => $"if systemctl is-enabled {unit} || systemctl start {unit} || pgrep -x 'keepalived|heartbeat|ldirectord|pacemakerd'; "
            + "then exit 1; fi");

        await new HandBack(topology, nodes).RunAsync();
        OnBoth(_ => $"systemctl stop {Unit}; systemctl is-enabled {unit}; systemctl is-active {unit}");
        _lab.Until(() => _lab.Try(1, ready) is not null && !StandbyHasVip(), $"{unit} does not serve again");
        await client.EchoAsync();
        await CountPingsAsync(client, "hand-back", mayLose: unit == "keepalived"); // it removes its VIPs and holds an election
        Assert.Equal(service, _lab.Run(1, "systemctl show -p MainPID web"));
        Assert.DoesNotContain(Vip, _lab.Run(2, "cat /run/addresses"), StringComparison.Ordinal);
    }

    // One ping may be on its way, and one may meet the moment at which the interface gets or loses its clsact qdisc.
    private async Task CountPingsAsync(VipConnection client, string phase, bool mayLose)
    {
        var (lost, summary) = await client.CountPingsAsync();
        _output.WriteLine($"{phase}: {summary}");
        Assert.True(mayLose || lost <= 2, summary);
    }

    private bool StandbyHasVip() => _lab.Run(2, "ip address").Contains(Vip, StringComparison.Ordinal);

    private void OnBoth(Func<int, string> lines) => Parallel.ForEach(_lab.Guests, guest => _lab.Run(guest, lines(guest)));

    // The path has heartbeat's own interface and port.
    private ClusterTopology Topology(Resource[] resources) => new()
    {
        Name = "lab",
        Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 5_000, DeadtimeMs = 20_000, InitdeadMs = 120_000 },
        Quorum = new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
        Nodes = [.. _lab.Guests.Select(guest => new Node
        {
            Name = $"{_lab.Name}{guest}",
            Priority = 110 - (10 * guest),
            Roles = [NodeRole.Director],
            Addresses = [new NodeAddress("direct", $"10.77.1.{guest}")],
        })],
        Paths = [new HeartbeatPath { Name = "direct", Kind = PathKind.Unicast, Interface = "eth1" }],
        Groups = [new Group { Name = "all", Resources = resources }],
        VirtualServices = !resources.Contains(Director) ? [] :
        [
            new VirtualService
            {
                Name = "echo",
                Group = "all",
                Address = Vip,
                Port = 7,
                Scheduler = "rr",
                RealServers = [new RealServer { Address = Backend, Port = 7, Forwarding = ForwardingMethod.Masq }],
            },
        ],
    };
}
