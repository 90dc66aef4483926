using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real agents restart, crash and fail over while a group differs from its declaration.</summary>
[Trait("Suite", "extended")]
public sealed class UnfinishedEditTests
{
    private const int Client = 4;

    private static readonly IpResource Vip =
        new() { Name = "vip", Address = AgentCluster.Vip.ToString(), PrefixLength = 24, Interface = "eth0" };

    [RootFact]
    public void A_deferred_edit_survives_the_agent_and_a_broken_append_does_not_cost_the_failover()
    {
        using var hosts = new SeparateHosts(3);
        var other = Vip with { Name = "other", Address = "10.88.0.51" };
        hosts.StartAll(Topology(inMaintenance: false, Vip, App("old")));
        hosts.Until(() => Web(1) is { State: GroupState.Started }, "web does not start");
        Revise(Topology(inMaintenance: true, other, App("new")));
        hosts.Until(IsDeferred, "the edit is not deferred");

        hosts.Ask(1, "restart");
        hosts.WaitForStarts(1, 3);
        hosts.Until(() => IsDeferred() && Answers(), "the restart ends the deferral");
        Kill(1);
        hosts.Start(1);
        hosts.Until(() => IsDeferred() && Answers(), "the crash ends the deferral");
        Assert.Equal(["old"], hosts.Lines(1, "calls"));

        Revise(Topology(inMaintenance: false, Vip, App("old"), other with { Interface = "eht0" }));
        hosts.Until(() => Web(1) is { RunsUpTo: "app" }
            && hosts.TryReport(2)?.RevisionNumber == hosts.TryReport(1)?.RevisionNumber, "no append");
        hosts.SignalAgent(1, "TERM");
        hosts.Until(() => Web(2) is { State: GroupState.Started, RunsUpTo: "app" } && Answers(), "web does not fail over");
        hosts.WaitForStatus(2, "without other");

        CommandResource App(string version) => new()
        {
            Name = "app",
            Start = ["/bin/sh", "-c", $"cd {hosts.Here}; echo {version} >>calls; touch runs"],
            Stop = ["/bin/sh", "-c", $"rm -f {hosts.Here}/runs"],
            Monitor = ["/bin/sh", "-c", $"test -e {hosts.Here}/runs"],
        };

        GroupReport? Web(int host) => hosts.TryReport(host)?.Groups.SingleOrDefault();

        bool IsDeferred() => Web(1) is { State: GroupState.Started, DeferredEdit: not null };

        bool Answers() => hosts.Run(Client, $"ping -c 1 -W 1 {Vip.Address} || true").Contains(" 1 received", StringComparison.Ordinal);

        void Kill(int host)
        {
            hosts.Until(() => hosts.TryReport(host) is { Membership.ViewInstalled: true }, "the node does not join");
            hosts.SignalAgent(host, "KILL");
            hosts.WaitForAgentEnd(host);
        }

        // The voter finds the revision on its disk, and passes it on.
        void Revise(ClusterTopology topology)
        {
            Kill(3);
            hosts.Store(3, topology);
            hosts.Start(3);
        }
    }

    private static ClusterTopology Topology(bool inMaintenance, params Resource[] resources)
    {
        var trio = SeparateHosts.Trio(new Group { Name = "web", Resources = resources });
        return trio with
        {
            Nodes = [trio.Nodes[0] with { Maintenance = inMaintenance }, .. trio.Nodes.Skip(1)],
            Timing = trio.Timing with { DeadtimeMs = 10_000 }, // a busy machine must not look like a failure
        };
    }
}
