using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Xunit.Abstractions;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real agents, and an operator who confirms that the owner a is off. Each start and stop of the service is noted.</summary>
public sealed class ConfirmationTests(ITestOutputHelper output) : IDisposable
{
    private const int Bystander = 3;

    private readonly SeparateHosts _hosts = new(3);

    private string[] Noted => File.ReadAllLines(_hosts.PathOf("noted"));

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_service_that_is_only_cut_off_stops_before_the_command_ends_and_it_starts_elsewhere()
    {
        Start(Topology(holdMs: 15_000));
        _hosts.Network.Isolate(1);
        _hosts.WaitForStatus(2, "confirm-fenced a");

        var said = Say(3, "confirm-fenced a", exitCode: 0);

        _hosts.Until(() => Noted.Contains("start 2"), "b does not start");
        Assert.Equal(["start 1", "stop 1", "start 2"], Noted);
        Assert.Matches(@"takes effect in \d+ s", said);
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void An_owner_that_answers_without_heartbeats_cannot_be_confirmed_but_a_router_s_answer_is_no_obstacle()
    {
        Start(Pair(Topology(holdMs: 0)));
        _hosts.Network.Detach(1, network: 1);
        _hosts.WaitForStatus(2, $"a is alive and answers for {AgentCluster.Vip}");
        _hosts.Until(() => _hosts.TryReport(2)?.Placement is [{ WaitingFor: "fencing", Remedies: [] }], "a remedy remains");

        Assert.DoesNotMatch("confirm-fenced|no answer|not-served", Say(2, "status", exitCode: null));
        Assert.Contains($"a is not off: it answers for {AgentCluster.Vip}", Say(2, "confirm-fenced a", exitCode: 1));
        Assert.Equal(["start 1"], Noted);

        _hosts.PowerOff(1);
        _hosts.Run(2, $"ip route add default via 10.88.0.{Bystander}");
        _hosts.Run(Bystander, $"ip address add {AgentCluster.Vip}/32 dev lo");
        _hosts.WaitForStatus(2, "confirm-fenced a");
        Say(2, "confirm-fenced a", exitCode: 0);
        _hosts.Until(() => Noted.Contains("start 2"), "b does not start");
    }

    [RootFact]
    [Trait("Suite", "extended")]
    public void A_recovery_waits_until_a_service_that_is_only_cut_off_has_stopped()
    {
        Start(Topology(holdMs: 25_000));
        _hosts.Network.Isolate(1);
        _hosts.Network.Isolate(3);
        _hosts.WaitForStatus(2, "WITHOUT quorum");
        var said = "";

        _hosts.Until(() => !(said = Say(2, "recover --yes", exitCode: null)).Contains("Nothing was changed"), "recover is refused");

        Assert.Equal(["start 1", "stop 1", "start 2"], Noted);
        Assert.Matches(@"takes effect in \d+ s", said);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void An_answer_from_a_virtual_MAC_counts_and_one_from_a_real_server_does_not()
    {
        var pair = Pair(Topology(holdMs: 0, new VirtualMac { Address = VirtualMac.OfRouter(7), Device = "vrrp.7" }));
        var server = new RealServer { Address = $"10.88.0.{Bystander}", Port = 80 };
        var service = new VirtualService { Name = "http", Address = $"{AgentCluster.Vip}", Port = 80, RealServers = [server] };
        Start(pair with { VirtualServices = [service] });
        _hosts.Run(Bystander, $"ip address add {AgentCluster.Vip}/32 dev lo");
        _hosts.Network.Detach(1, network: 1);
        _hosts.WaitForStatus(2, "a is alive and answers");
        Say(2, "confirm-fenced a", exitCode: 1);

        _hosts.PowerOff(1);
        Say(2, "confirm-fenced a", exitCode: 0);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void An_answer_from_a_virtual_MAC_also_refuses_a_recovery()
    {
        Start(Topology(holdMs: 0, new VirtualMac { Address = VirtualMac.OfRouter(7), Device = "vrrp.7" }));
        _hosts.Network.Detach(2, network: 1);
        _hosts.WaitForStatus(2, "WITHOUT quorum");
        var said = "";

        _hosts.Until(() => !(said = Say(2, "recover --yes", exitCode: null)).Contains("10 s"), "the silence does not last");

        Assert.Matches($"Nothing was changed.*answers for {AgentCluster.Vip}", said);
        Assert.Equal(["start 1"], Noted);
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public async Task The_command_fails_if_the_node_returns_during_the_wait()
    {
        Start(Topology(holdMs: 100_000));
        _hosts.Network.Isolate(1);
        _hosts.WaitForStatus(2, "confirm-fenced a");
        var command = Task.Run(() => Say(2, "confirm-fenced a", exitCode: 1));
        _hosts.WaitForStatus(2, "has not taken effect yet");

        _hosts.Network.Rejoin(1);

        Assert.Contains("a is not off: its heartbeats still arrive", await command);
        Assert.Equal(["start 1"], Noted);
    }

    public void Dispose() => _hosts.Dispose();

    private static ClusterTopology Pair(ClusterTopology trio) => trio with
    {
        Nodes = [.. trio.Nodes.Take(2)],
        Quorum = new() { Policy = QuorumPolicy.TwoNode, AcceptSplitRisk = true },
    };

    private ClusterTopology Topology(int holdMs, VirtualMac? mac = null)
    {
        var running = $"{_hosts.Here}/on";
        var service = new CommandResource
        {
            Name = "app",
            Start = ["sh", "-c", $"touch {running}; {Note("start")}"],
            Stop = ["sh", "-c", $"test -e {running} || exit 0; sleep 1; rm {running}; {Note("stop")}"],
            Monitor = ["sh", "-c", $"test -e {running} || exit 3"],
            StopTimeoutMs = 5_000,
        };
        var vip = new IpResource { Name = "ip", Address = $"{AgentCluster.Vip}", PrefixLength = 24, Interface = "eth0", VirtualMac = mac };
        var trio = SeparateHosts.Trio(new Group { Name = "web", Resources = [vip, service] });
        return trio with { Timing = trio.Timing with { HoldMs = holdMs } };

        string Note(string verb) => $"echo {verb} $(cat {_hosts.Here}/host) >>{_hosts.PathOf("noted")}";
    }

    private void Start(ClusterTopology topology)
    {
        File.WriteAllText(_hosts.PathOf("noted"), "");
        foreach (var host in _hosts.Network.Hosts)
            File.WriteAllText(_hosts.Own(host, "host"), $"{host}");
        _hosts.StartAll(topology);
        _hosts.Until(() => _hosts.TryReport(1)?.Groups is [{ State: GroupState.Started }], "the group does not start on a");
    }

    private string Say(int host, string line, int? exitCode)
    {
        var said = _hosts.Command(host, line, exitCode);
        output.WriteLine($"{AgentCluster.NameOf(host)}# {line}\n{said}");
        return said;
    }
}
