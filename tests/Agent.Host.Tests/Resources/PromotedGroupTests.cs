using ClusterPortal.Agent.Host.Tests.Conditions;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Real agents with Debian's promotable OCF agent Stateful below a VIP, beside a resource whose state nobody can tell.</summary>
public sealed class PromotedGroupTests
{
    [RootFact]
    [Trait("Suite", "extended")]
    public void The_primary_moves_at_standby_and_power_cut_and_survives_an_agent_crash()
    {
        using var hosts = new SeparateHosts(3);
        var trio = SeparateHosts.Trio(Groups(hosts.Here));
        hosts.StartAll(trio with { Timing = trio.Timing with { DeadtimeMs = 4_000 }, Failback = new Failback() });
        hosts.WaitForOwner(1);
        hosts.Until(() => Roles(hosts) == "master slave", "the first copy is not the only primary");
        hosts.WaitForStatus(1, "unknown blocked");
        hosts.WaitForStatus(1, "unknown will not fail over by itself");

        hosts.Ask(1, "standby");
        hosts.WaitForOwner(2);
        hosts.Until(() => Roles(hosts) == " master", "the first copy does not stop");
        hosts.Ask(1, "online");
        hosts.Until(() => Roles(hosts) == "slave master", "the first copy does not return as a secondary");
        hosts.PowerOff(2);
        hosts.WaitForOwner(1);

        var promotedAt = File.GetLastWriteTimeUtc(hosts.Own(1, "role"));
        hosts.SignalAgent(1, "KILL");
        hosts.WaitForAgentEnd(1);
        hosts.Start(1);
        hosts.WaitForStatus(1, "store started");
        Assert.Equal(["master"], hosts.Lines(1, "role"));
        Assert.Equal(promotedAt, File.GetLastWriteTimeUtc(hosts.Own(1, "role")));
    }

    private static string Roles(SeparateHosts hosts) =>
        $"{string.Concat(hosts.Lines(1, "role"))} {string.Concat(hosts.Lines(2, "role"))}";

    private static Group[] Groups(string folder)
    {
        var disk = new OcfResource
        {
            Name = "disk",
            Type = "Stateful",
            OnEveryMember = true,
            Promotable = true,
            Parameters = new Dictionary<string, string>(StringComparer.Ordinal) { ["state"] = folder + "/role" },
        };
        var vip = new IpResource { Name = "vip", Address = AgentCluster.Vip.ToString(), PrefixLength = 24, Interface = "eth0" };
        string[] fails = ["/bin/false"];
        return
        [
            new Group { Name = "disks", Resources = [disk], Preferences = [new NodePreference("c", -1)] },
            new Group
            {
                Name = "store",
                Resources = [new PrimaryResource { Name = "role", Of = "disk" }, vip],
                Constraints = [new GroupConstraint(ConstraintKind.With, "disks")],
                Takeover = TakeoverPolicy.Timeout,
            },
            new Group
            {
                Name = "unknown",
                Resources = [new CommandResource { Name = "unknown", Start = fails, Stop = fails, Monitor = fails, StopTimeoutMs = 100 }],
                Preferences = [new NodePreference("a", 0)],
                PreferredOnly = true,
            },
        ];
    }
}
