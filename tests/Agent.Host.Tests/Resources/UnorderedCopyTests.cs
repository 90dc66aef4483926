using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real agents, and a service that is where the cluster did not put it. Its start program launches a copy each time.</summary>
public sealed class UnorderedCopyTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly SeparateHosts _hosts = new(3);
    private ClusterTopology? _topology;

    [RootFact]
    public void A_copy_on_a_standby_is_reported_and_adopted_when_the_original_has_vanished()
    {
        var topology = Topology();
        _hosts.StartAll(topology with { Timing = topology.Timing with { DeadtimeMs = 30_000 } }); // a busy machine is no failure
        _hosts.Until(() => State(1) == GroupState.Started, "the group does not start");

        File.WriteAllText(_hosts.Own(2, "on"), "");
        _hosts.Until(() => Faults(2).Contains(NodeWarning.UnorderedCopy), "the copy is not reported");
        Assert.True(State(1) == GroupState.Started, _hosts.Logs());

        File.Delete(_hosts.Own(1, "on"));
        _hosts.Until(() => State(2) == GroupState.Started, "the copy is not adopted");
        _hosts.Until(() => Faults(2) is [NodeWarning.CopyAdopted], "the adoption is not the only fault");
        Assert.Equal(["start", "stop"], _hosts.Lines(1, "log"));
        Assert.Empty(_hosts.Lines(2, "log"));
    }

    [RootFact]
    public void The_service_of_a_removed_node_starts_elsewhere_only_after_a_confirmation()
    {
        var slow = Topology();
        var quick = slow.Groups[0] with { Resources = [slow.Groups[0].Resources[0] with { StopTimeoutMs = 2_000 }] };
        var topology = slow with { Groups = [quick], Timing = slow.Timing with { HoldMs = 0 } };
        _hosts.StartAll(topology);
        _hosts.Until(() => State(1) == GroupState.Started, "the group does not start");
        _hosts.SignalAgent(1, "STOP");
        _hosts.WaitForStatus(2, "confirm-fenced a");

        _hosts.Revise(3, topology with { Nodes = [.. topology.Nodes.Skip(1)] });
        _hosts.Until(() => _hosts.TryReport(2)?.Placement is [{ Remedies: [{ Action: "confirm-fenced", Node: "a" }] }], "nothing waits");
        Assert.Empty(_hosts.Lines(2, "log"));

        _hosts.PowerOff(1);
        _hosts.Until(() => _hosts.Ask(2, "confirm-fenced", "a").Length > 0, "the confirmation is refused");
        _hosts.Until(() => State(2) == GroupState.Started, "the group does not start after the confirmation");
    }

    [RootFact]
    [Trait("Suite", "soak")]
    public void A_removed_node_reports_the_end_of_its_slow_stop()
    {
        var topology = Topology();
        _hosts.StartAll(topology);
        _hosts.Until(() => State(1) == GroupState.Started, "the group does not start");
        File.WriteAllText(_hosts.Own(1, "slow"), "");

        _hosts.Revise(3, topology with { Nodes = [.. topology.Nodes.Skip(1)] });
        _hosts.Until(() => _hosts.TryReport(2)?.Placement is [{ Remedies: [{ Action: "confirm-fenced", Node: "a" }] }], "nothing waits");
        Assert.Empty(_hosts.Lines(2, "log"));

        File.Delete(_hosts.Own(1, "slow"));
        _hosts.Until(() => State(2) == GroupState.Started, "the group does not start after the stop");
    }

    public void Dispose()
    {
        _hosts.Dispose();
        _folder.Dispose();
    }

    private GroupState? State(int host) => _hosts.TryReport(host)?.Groups is [var group, ..] ? group.State : null;

    private List<string> Faults(int host) => _hosts.TryReport(host) is not { } report ? [] :
    [
        .. Host.State.Control.PeerReports.None.ViewFrom(report, Topology())!.Problems
            .Where(p => p.Severity > ProblemSeverity.Info && p.Data.ContainsKey("warning")).Select(p => p.Code),
    ];

    /// <summary>Only once: the script must not be written again while an agent runs it.</summary>
    private ClusterTopology Topology() => _topology ??= Declare();

    private ClusterTopology Declare()
    {
        var script = _folder.Script("service", $"""
            cd {_hosts.Here}
            case $1 in
              start) echo start >> log; touch on;;
              stop) test -e on || test -s log || exit 0; echo stop >> log; while test -e slow; do sleep 0.1; done; rm -f on;;
              monitor) test -e on || exit 3;;
            esac
            """);
        var service = new CommandResource
        {
            Name = "app",
            Start = [script, "start"],
            Stop = [script, "stop"],
            Monitor = [script, "monitor"],
            MonitorIntervalMs = 200,
            StopTimeoutMs = 600_000,
        };
        var trio = SeparateHosts.Trio(new Group { Name = "web", Resources = [service], MigrationThreshold = 3 });
        return trio with { Failback = new Failback() };
    }
}
