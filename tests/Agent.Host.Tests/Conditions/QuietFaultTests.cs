using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Conditions;

/// <summary>Real agents, and faults that move nothing or are over when somebody looks.</summary>
public sealed class QuietFaultTests : IDisposable
{
    private static readonly IpResource Vip =
        new() { Name = "vip", Address = AgentCluster.Vip.ToString(), PrefixLength = 24, Interface = "eth0" };

    private readonly SeparateHosts _hosts = new(3);
    private ClusterTopology? _topology;

    [RootFact]
    public void An_owner_without_a_carrier_says_so_although_it_does_not_track_it()
    {
        _hosts.Run(1, "ip link add uplink type veth peer name far; ip link set uplink up; ip link set far up");
        Start(Vip with { Address = "198.51.100.1", Interface = "uplink", TrackCarrier = false });
        Assert.Null(Problem(1, "no-carrier:a/uplink"));

        _hosts.Run(1, "ip link set far down");
        _hosts.Until(() => Problem(1, "no-carrier:a/uplink")?.Severity == ProblemSeverity.Critical, "the lost carrier is no problem");
        _hosts.Run(1, "ip link set far up");
        _hosts.Until(() => Problem(1, "no-carrier:a/uplink") is null, "the problem outlasts the fault");
    }

    [RootFact]
    public void A_service_without_a_carrier_says_so_and_moves_only_when_another_node_has_one()
    {
        foreach (var host in Enumerable.Range(1, 3))
            _hosts.Run(host, "ip link add uplink type veth peer name far; ip link set uplink up; ip link set far up");
        var service = new CommandResource { Name = "service", Start = ["/bin/sleep", "0"], Stop = ["/bin/sleep", "0"] };
        Start(new Group { Name = "web", Resources = [service, Vip with { Address = "198.51.100.1", Interface = "uplink" }] });

        foreach (var standby in Enumerable.Range(2, 2))
            _hosts.Run(standby, "ip link set far down");
        _hosts.Until(() => Report(2).Conditions.Count > 0, "the standby does not report its carrier");
        _hosts.Run(1, "ip link set far down");
        _hosts.Until(() => Problem(1, "no-carrier:a/uplink")?.Severity == ProblemSeverity.Critical, "the lost carrier is no problem");
        Assert.Equal(GroupState.Started, Report(1).Groups[0].State);

        _hosts.Run(2, "ip link set far up");
        _hosts.Until(() => Report(2).Groups is [{ State: GroupState.Started }], "the group stays without a carrier");
    }

    [NamespaceFact]
    [Trait("Suite", "both")]
    public void A_prefix_that_takes_clients_from_the_default_route_is_a_problem_but_a_network_of_its_own_is_not()
    {
        _hosts.Run(1, "ip route replace default via 10.88.0.4");
        Start(Vip);
        var group = _topology!.Groups[0];
        IpResource[] added = [Vip with { Name = "own", Address = "198.51.100.1" }, Vip with { Name = "typo", Address = "10.88.0.51" }];

        _hosts.Revise(1, _topology with { Groups = [group with { Resources = [Vip, added[0], added[1] with { PrefixLength = 8 }] }] });
        _hosts.WaitForStarts(1, 3);
        _hosts.Until(() => Problem(1, "route-shadowed:a/10.0.0.0/8") is not null, "the prefix is no problem");
        Assert.Single(_hosts.Report(1).Warnings, warning => NodeWarning.CodeOf(warning) == "route-shadowed");

        _hosts.Revise(1, _topology with { Groups = [group with { Resources = [Vip, .. added] }] });
        _hosts.WaitForStarts(1, 5);
        _hosts.Until(() => _hosts.Run(1, "ip -o address show dev eth0").Contains(" 10.88.0.51/24 ", StringComparison.Ordinal),
            "the kernel does not get the corrected prefix");
        Assert.DoesNotContain("/8 ", _hosts.Run(1, "ip -o address show dev eth0; ip route"), StringComparison.Ordinal);
        _hosts.Until(() => _hosts.TryReport(1)?.Addresses.Count(vip => vip.Set) == 3 && Problem(1, "route-shadowed:a/10.0.0.0/8") is null,
            "the problem outlasts the fault");
    }

    [RootFact]
    public void A_condition_that_flaps_is_a_problem_while_it_passes_until_a_cleanup_on_any_node()
    {
        Start(Vip, new FileCondition { Name = "app", Path = _hosts.Here + "/broken", IntervalMs = 100 });
        for (var i = 0; i < 3; i++)
        {
            File.WriteAllText(_hosts.Own(2, "broken"), "1");
            _hosts.Until(() => _hosts.TryReport(2)?.Conditions is [{ State: ConditionState.Failing }], "the condition does not fail");
            File.Delete(_hosts.Own(2, "broken"));
            _hosts.Until(() => _hosts.TryReport(2)?.Conditions is [{ State: ConditionState.Passing }], "the condition does not pass");
        }

        Assert.Equal(ProblemSeverity.Warning, Problem(2, "flapping:b/web/app")?.Severity);
        _hosts.Until(() => _hosts.Ask(1, new ControlRequest("cleanup", "web")).Length > 0 && Problem(2, "flapping:b/web/app") is null,
            "a cleanup does not end the problem");
    }

    [RootFact]
    public void Pauses_of_the_network_are_no_flapping_but_the_link_of_one_node_is()
    {
        _topology = SeparateHosts.Trio(new Group { Name = "web", Resources = [Vip] });
        _hosts.StartAll(_topology);
        AwaitOwner();
        for (var pause = 0; pause < 3; pause++)
            PauseNetwork();
        AwaitEndOfRecovery();

        // The standby b learns of the pauses only from the node that has reported them.
        for (var flap = 0; flap < 3; flap++)
        {
            _hosts.Network.Unplug(2, network: 0);
            _hosts.Until(() => LacksCarrier(2), "b keeps its carrier");
            _hosts.Network.Plug(2, network: 0);
            _hosts.Until(() => !LacksCarrier(2), "b does not get its carrier back");
        }

        _hosts.Until(() => Problem(2, "flapping:b/web/vip") is not null, "the link of b does not flap");
        Assert.Contains(": 3 failures", Problem(2, "flapping:b/web/vip")!.Message, StringComparison.Ordinal);
        Assert.Null(Problem(1, "flapping:a/web/vip"));
    }

    public void Dispose() => _hosts.Dispose();

    private void PauseNetwork()
    {
        var cables = _hosts.Network.Hosts.SelectMany(_ => Enumerable.Range(0, 2), (host, card) => (Host: host, Card: card)).ToList();
        var reported = ReportedPauses();
        cables.ForEach(cable => _hosts.Network.Unplug(cable.Host, cable.Card));
        _hosts.Until(() => _hosts.Network.Hosts.All(host => !Report(host).Peers.Any(peer => peer.Up)), "the nodes still hear each other");
        cables.ForEach(cable => _hosts.Network.Plug(cable.Host, cable.Card));
        _hosts.Until(() => ReportedPauses() > reported, "the pause is not reported");
        AwaitOwner();
    }

    /// <summary>Each node counts the seconds after its own return to the pause, and excuses what fails in them.</summary>
    private void AwaitEndOfRecovery()
    {
        _hosts.Until(() => _hosts.Network.Hosts.All(host => Report(host).Peers.All(peer => peer.Up)), "a node has not returned");
        var allBackAt = DateTimeOffset.UtcNow;
        _hosts.Until(() => DateTimeOffset.UtcNow - allBackAt > TimeSpan.FromSeconds(8), "the recovery does not end");
    }

    private int ReportedPauses() => _hosts.Network.Hosts.Sum(host => _hosts.Events(host, EventKind.NetworkPaused).Count);

    private bool LacksCarrier(int host) => Report(host).Conditions.Any(condition => condition.State == ConditionState.Failing);

    private void AwaitOwner() => _hosts.Until(
        () => Report(1).Groups is [{ State: GroupState.Started }] && _hosts.Network.Hosts.All(host => Report(host).Membership.MayRun),
        "the group does not start");

    private void Start(IpResource vip, params NodeCondition[] conditions) =>
        Start(new Group { Name = "web", Resources = [vip], Conditions = conditions });

    private void Start(Group group)
    {
        var trio = SeparateHosts.Trio(group);
        _topology = trio with { Timing = trio.Timing with { DeadtimeMs = 30_000 } }; // a busy machine is no failure
        _hosts.StartAll(_topology);
        _hosts.Until(() => _hosts.TryReport(1)?.Groups is [{ State: GroupState.Started }], "the group does not start");
    }

    /// <summary>A new revision restarts the agent, so its report is waited for.</summary>
    private NodeReport Report(int host)
    {
        NodeReport? report = null;
        _hosts.Until(() => (report = _hosts.TryReport(host)) is not null, "the agent does not answer");
        return report!;
    }

    private ClusterProblem? Problem(int host, string key) => PeerReports.None.ViewFrom(Report(host), _topology)!.Problems
        .FirstOrDefault(problem => ClusterProblem.KeyOf(problem.Code, problem.Subject, problem.Item) == key);
}
