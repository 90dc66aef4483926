using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real agents get a bad revision and its rollback. The first VIP must stay open throughout.</summary>
[Trait("Suite", "soak")]
public sealed class RollbackTests
{
    private const int Client = 4;

    private static readonly IpResource Vip =
        new() { Name = "vip", Address = AgentCluster.Vip.ToString(), PrefixLength = 24, Interface = "eth0" };

    [RootFact]
    public void Neither_a_bad_end_of_a_group_nor_its_rollback_closes_the_VIP()
    {
        using var hosts = new SeparateHosts(3);
        var second = Vip with { Name = "second", Address = "10.88.0.51" };
        var app = new CommandResource
        {
            Name = "app",
            Start = ["/bin/sh", "-c", $"cd {hosts.Here}; echo start >>calls; touch runs"],
            Stop = ["/bin/sh", "-c", $"cd {hosts.Here}; test ! -e stuck && rm -f runs"],
            Monitor = ["/bin/sh", "-c", $"test -e {hosts.Here}/runs"],
            StopTimeoutMs = 500,
        };
        var missing = new CommandResource { Name = "missing", Start = ["/nonexistent/start"], Stop = ["/nonexistent/stop"] };
        hosts.StartAll(Topology(Vip, second, app));
        hosts.Until(() => Web() is { State: GroupState.Started }, "web does not start");

        Revise(Vip, second, app, missing);
        hosts.Until(() => Web() is { RunsUpTo: "app", FailedResource: "missing", Failures: > 0 }, "the failure is not reported");
        hosts.WaitForStatus(1, "without missing, which does not start");
        Revise(Vip, second, app);
        hosts.Until(() => Web() is { State: GroupState.Started, RunsUpTo: null, Error: null }, "the failure does not end");

        File.WriteAllText(hosts.Own(1, "stuck"), "");
        Revise(Vip);
        hosts.Until(() => Web() is { State: GroupState.Blocked }, "the failed stop does not block");
        Revise(Vip, second, app);
        hosts.Until(() => Web() is { State: GroupState.Started, RunsUpTo: null }, "the rollback does not end the block");
        File.Delete(hosts.Own(1, "stuck"));

        hosts.Until(() => Answers(Vip) && Answers(second), "a VIP does not answer");
        Assert.Equal(["start"], hosts.Lines(1, "calls"));
        Assert.Single(hosts.Events(1, EventKind.GateClosed));
        Assert.Empty(hosts.Events(1, EventKind.GroupStopping));

        GroupReport? Web() => hosts.TryReport(1)?.Groups.SingleOrDefault();

        // The voter finds the revision on its disk, and passes it on.
        void Revise(params Resource[] resources)
        {
            hosts.Until(() => hosts.TryReport(3) is { Membership.ViewInstalled: true }, "the voter does not join");
            hosts.SignalAgent(3, "KILL");
            hosts.WaitForAgentEnd(3);
            hosts.Store(3, Topology(resources));
            hosts.Start(3);
        }

        bool Answers(IpResource vip) =>
            hosts.Run(Client, $"ping -c 1 -W 1 {vip.Address} || true").Contains(" 1 received", StringComparison.Ordinal);
    }

    private static ClusterTopology Topology(params Resource[] resources)
    {
        var trio = SeparateHosts.Trio(new Group { Name = "web", Resources = resources });
        return trio with { Timing = trio.Timing with { DeadtimeMs = 30_000 } }; // a busy machine must not look like a failure
    }
}
