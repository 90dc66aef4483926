using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>What becomes of services when real agents stop, die and start.</summary>
[Trait("Suite", "extended")]
public sealed class AgentEndTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [RootFact]
    public void A_stopping_agent_waits_for_a_slow_stop_and_its_farewell_outlives_a_restart_of_the_survivor()
    {
        using var hosts = new SeparateHosts(3);
        File.WriteAllText(hosts.Own(3, "db.on"), ""); // the voter's own
        hosts.StartAll(SeparateHosts.Trio(Web(hosts, "db", "slow")));
        hosts.Until(() => Runs(hosts, 1, "slow"), "the group does not start");

        // The stop ends only after the five seconds that the agent waits for anything else.
        File.WriteAllText(hosts.Own(1, "slow.hold"), "");
        hosts.SignalAgent(1, "TERM");
        hosts.Until(() => hosts.Lines(1, "log").Contains("stop slow", StringComparer.Ordinal), "the stop does not begin");
        var begun = TimeProvider.System.GetUtcNow();
        hosts.Until(() => hosts.TryReport(1)?.At > begun.AddSeconds(6), "the agent does not wait for the stop");
        File.Delete(hosts.Own(1, "slow.hold"));

        Assert.Equal(0, hosts.WaitForAgentEnd(1));
        Assert.Equal(["stop slow", "stop db"], hosts.Lines(1, "log")[^2..]);
        hosts.Until(() => Runs(hosts, 2, "slow"), "the peer does not take over");

        hosts.SignalAgent(2, "TERM");
        Assert.Equal(0, hosts.WaitForAgentEnd(2));
        Assert.False(Runs(hosts, 2, "db"));
        hosts.Start(2);
        hosts.Until(() => Runs(hosts, 2, "slow"), "the survivor does not start the group again");
        Assert.True(Runs(hosts, 3, "db"));
        Assert.Empty(hosts.Lines(3, "log"));
    }

    [RootFact]
    public void A_daemon_outlives_its_agent_and_a_removed_group_is_stopped_by_the_next_one()
    {
        using var hosts = new SeparateHosts(1);
        hosts.StartAll(Alone(Web(hosts, "db", "talker")));
        hosts.Until(() => hosts.TryReport(1)?.Groups is [{ State: GroupState.Started }], "the group does not start");

        hosts.SignalAgent(1, "KILL");
        hosts.WaitForAgentEnd(1);
        var said = hosts.Lines(1, "said").Length;
        hosts.Until(() => hosts.Lines(1, "said").Length > said + 2, "the daemon cannot write its output any more");

        hosts.Store(1, Alone());
        hosts.Start(1);
        hosts.Until(() => hosts.Events(1, EventKind.LeftOverStopped).Count == 2, "what was left is not stopped");
        Assert.Equal(["stop talker", "stop db"], hosts.Lines(1, "log")[^2..]);
    }

    [RootFact]
    public void An_agent_that_cannot_stop_a_resource_names_it_and_ends_with_an_error()
    {
        using var hosts = new SeparateHosts(1);
        var group = Web(hosts, "stubborn");
        group.Resources[1].StopTimeoutMs = 1_000;
        hosts.StartAll(Alone(group));
        hosts.Until(() => Runs(hosts, 1, "stubborn"), "the group does not start");

        hosts.SignalAgent(1, "TERM");

        Assert.Equal(1, hosts.WaitForAgentEnd(1));
        hosts.Until(() => hosts.Events(1, "could not stop stubborn of the group").Count == 1, "the resource is not named");
    }

    public void Dispose() => _folder.Dispose();

    private static bool Runs(SeparateHosts hosts, int host, string service) => File.Exists(hosts.Own(host, service + ".on"));

    private static ClusterTopology Alone(params Group[] groups)
    {
        var trio = SeparateHosts.Trio(groups);
        return trio with { Nodes = [trio.Nodes[0]], Timing = trio.Timing with { InitdeadMs = trio.Timing.DeadtimeMs } };
    }

    private Group Web(SeparateHosts hosts, params string[] services)
    {
        var script = _folder.Script("service", $$"""
            cd {{hosts.Here}}
            case $1 in
              monitor) test -e $2.on || exit 3;;
              start) touch $2.on; test $2 != talker || while test -e $2.on && echo still here; do echo >> said; sleep 0.1; done & ;;
              stop) echo stop $2 >> log; while test -e $2.hold; do sleep 0.1; done; test $2 = stubborn || rm -f $2.on;;
            esac
            """);
        return new Group
        {
            Name = "web",
            Resources =
            [
                new IpResource { Name = "ip", Address = AgentCluster.Vip.ToString() },
                .. services.Select(name => new CommandResource
                {
                    Name = name,
                    Start = [script, "start", name],
                    Stop = [script, "stop", name],
                    Monitor = [script, "monitor", name],
                    StopTimeoutMs = 120_000,
                }),
            ],
        };
    }
}
