using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Lab.Tests.Directing;
using ClusterPortal.Lab.Tests.Network;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Lab.Tests;

/// <summary>Real agents on two directors, before two NAT servers without one. The heartbeats use the clients' network.</summary>
public sealed class ServingDirectorTests : IDisposable
{
    private const int First = 1;
    private const int Second = 2;
    private const string Gateway = "10.77.1.50";

    private static readonly string[] Reals = ["r1", "r2"];
    private static readonly string[] Hosts = ["d1", "d2", .. Reals, "client"];

    private readonly LabNetwork _network =
        new([.. Hosts.Select((name, i) => (name, new[] { $"10.77.0.{i + 1}/24" }, new[] { $"10.77.1.{i + 1}/24" }))]);

    private readonly Dictionary<string, NamedServer> _servers = new(StringComparer.Ordinal);
    private readonly AgentCluster _agents;

    public ServingDirectorTests()
    {
        // On the lab's one slow processor, optimising every method first takes minutes, and real-time threads can starve the test.
        _agents = new AgentCluster(_network.Cables)
        {
            Wrapper = _ => ["prlimit", "--rtprio=0", "setpriv", "--bounding-set", "-sys_nice", "env", "DOTNET_TieredCompilation=1"],
        };
        foreach (var real in Reals)
        {
            Tool.Ip(_network[real].Namespace, ["link set eth0 down", $"route add default via {Gateway}"]);
            StartServer(real);
        }
    }

    [Fact]
    public void The_VIP_goes_to_the_director_that_reaches_a_server_and_stays_while_none_does()
    {
        Begin(FailbackMode.Off);
        StopServers();
        AwaitFailedChecks(First, times: 12);
        Array.ForEach(Reals, StartServer);
        AwaitClientsServedBy(First);
        Assert.Empty(_agents.Events(Second, EventKind.GroupStarted));
        Assert.Empty(_agents.Events(First, EventKind.ConditionFailed));

        Route("add", director: First);
        AwaitClientsServedBy(Second);
        _agents.Until(() => Problems() is [var only] && only.Contains("d1 cannot use 10.77.1.3:80, 10.77.1.4:80", StringComparison.Ordinal),
            "the path of d1 is not the only problem with servers");

        List<string> Problems() =>
        [
            .. _agents.Ask(Second, new ControlRequest("status") { AskPeers = true }).Split('\n')
                .Where(line => line.StartsWith("problem", StringComparison.Ordinal) && line.Contains("server", StringComparison.Ordinal)),
        ];
    }

    [Fact]
    public void A_failback_waits_until_the_preferred_director_reaches_a_server()
    {
        Begin(FailbackMode.On);
        Route("add", director: First);
        AwaitClientsServedBy(Second);

        _agents.Kill(First);
        _agents.Start(First);
        _agents.WaitForStarts(First, 2);
        AwaitFailedChecks(First, times: 12);
        AssertStaysOnSecond("after the restart of d1");
        StopServers();
        AwaitFailedChecks(Second, times: 12);
        AssertStaysOnSecond("while no director reaches a server");

        Array.ForEach(Reals, StartServer);
        Route("del", director: First);
        AwaitClientsServedBy(First);
    }

    [Fact]
    public void The_self_test_does_not_keep_out_a_restarted_server_that_was_serving_clients()
    {
        Begin(FailbackMode.Off);
        _network["r2"].Run("ip", "route", "add", "blackhole", Cluster.Vip);
        _agents.Until(() => IsServed() && _agents.Report(First).Traffic?.Any(port => port.Completes) == true, "the owner sees no clients");

        _servers["r2"].Dispose();
        _agents.Until(() => CheckOfSecondServer().State == CheckState.Down, "r2 does not fail its check");
        StartServer("r2");
        _agents.Until(() => CheckOfSecondServer() is { State: CheckState.Up } or { FailsSelfTest: true }, "r2 is not judged");
        var returned = DateTimeOffset.UtcNow;
        _agents.Until(() =>
        {
            Assert.Null(CheckOfSecondServer().FailsSelfTest);
            return IsServed() && CheckOfSecondServer().At > returned.AddSeconds(8);
        }, "r2 does not serve for longer than a self-test takes");
    }

    [Fact]
    public void A_restart_of_the_owner_does_not_return_a_server_that_fails_the_self_test()
    {
        _network["r2"].Run("ip", "route", "del", "default");
        StartAgents(FailbackMode.Off);
        _agents.Until(() => _agents.TryReport(First)?.Checks is [_, { FailsSelfTest: true }], "r2 does not fail the self-test");
        var added = _agents.Events(First, EventKind.ServerAdded);

        _agents.Order(First, "restart");
        _agents.WaitForStarts(First, 3);
        var restarted = DateTimeOffset.UtcNow;
        _agents.Until(() => _agents.TryReport(First)?.Checks is [_, var second] && second.At > restarted.AddSeconds(8),
            "r2 is not checked for longer than a self-test takes");
        Assert.Equal(added, _agents.Events(First, EventKind.ServerAdded));
        Assert.Equal(["r1", "r1"], _network["client"].Ask(Cluster.Vip, 80, 2));
    }

    public void Dispose()
    {
        _agents.Dispose();
        StopServers();
        _network.Dispose();
    }

    private static Node NodeOf(int host) => new()
    {
        Name = $"d{host}",
        Roles = [NodeRole.Director],
        Priority = 100 - host,
        Addresses = [new NodeAddress("outer", $"10.77.0.{host}")],
    };

    private static RealServer Masqueraded(int number) => Cluster.Real(number, ForwardingMethod.Masq, "10.77.1.");

    private void Begin(FailbackMode failback)
    {
        StartAgents(failback);
        AwaitClientsServedBy(First);
    }

    private void StartAgents(FailbackMode failback)
    {
        var service = Cluster.Service(Masqueraded(1), Masqueraded(2));
        var topology = Cluster.Topology(service with { Check = new HealthCheck { IntervalMs = 2_000, TimeoutMs = 1_000 } });
        var group = topology.Groups[0];
        _agents.StartAll(topology with
        {
            Timing = new Timing { KeepaliveMs = 1_000, WarntimeMs = 3_000, DeadtimeMs = 6_000, InitdeadMs = 120_000 },
            Quorum = new Quorum { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
            Failback = new Failback { Mode = failback },
            Paths = [new HeartbeatPath { Name = "outer", Kind = PathKind.Unicast, Interface = "eth0" }],
            Nodes = [NodeOf(First), NodeOf(Second)],
            Groups = [group with { Resources = [new IpResource { Name = "gateway", Address = Gateway }, .. group.Resources] }],
        });
    }

    private CheckReport CheckOfSecondServer() => _agents.Report(First).Checks[1];

    private void StartServer(string real) => _servers[real] = _network[real].Do(() => new NamedServer(real, 80));

    private void StopServers()
    {
        foreach (var server in _servers.Values)
            server.Dispose();
    }

    /// <summary>Adds or deletes a route that drops what the director sends to the real servers. Its links stay up.</summary>
    private void Route(string verb, int director) =>
        Tool.Ip(_network.Cables.Host(director), [$"route {verb} blackhole 10.77.1.3", $"route {verb} blackhole 10.77.1.4"]);

    private bool IsServed() => _network["client"].Ask(Cluster.Vip, 80, 2).ToHashSet().SetEquals(Reals);

    private void AwaitClientsServedBy(int director) => _agents.Until(
        () => _agents.TryReport(director)?.Groups is [{ State: GroupState.Started }] && IsServed(),
        $"d{director} does not serve the clients");

    private void AssertStaysOnSecond(string when) =>
        Assert.True(_agents.Events(Second, EventKind.GroupStopped).Count == 0, $"the group has left d2 {when}\n{_agents.Logs()}");

    private void AwaitFailedChecks(int director, int times) => _agents.Until(
        () => _agents.TryReport(director)?.Checks is [_, ..] checks && checks.All(check => check.FailuresInARow >= times),
        $"the checks of d{director} do not fail");
}
