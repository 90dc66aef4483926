using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Topologies;

public sealed class OlderAgentsTests
{
    [Fact]
    public void A_cluster_grows_beyond_64_groups_only_when_every_agent_supports_that()
    {
        var before = Samples.Topology("c");
        var mixed = before.Nodes.Where(n => n.Name != "web1")
            .Aggregate(Pictures.Healthy(before, "lb1"), (status, n) => status.With(n.Name, report => report with { MaxGroups = 255 }));
        Assert.Null(OlderAgents.Refusal(before, With(64), mixed));
        Assert.EndsWith("connect web1 first.", OlderAgents.Refusal(before, With(65), mixed)?.Message, StringComparison.Ordinal);
        Assert.Null(OlderAgents.Refusal(before, With(255), mixed.With("web1", report => report with { MaxGroups = 255 })));

        ClusterTopology With(int groups) =>
            before with { Groups = [.. Enumerable.Range(0, groups).Select(i => new Group { Name = $"g{i}" })] };
    }

    [Fact]
    public void A_new_field_or_kind_waits_for_the_last_agent_of_the_first_release()
    {
        var before = Samples.Topology("c");
        var mixed = before.Nodes.Where(n => n.Name != "web1")
            .Aggregate(Pictures.Healthy(before, "lb1"), (status, n) => status.With(n.Name, report => report with { MaxGroups = 255 }));
        Resource[] resources =
            [new RuleResource { Name = "r", Priority = 1 }, new LsbResource { Name = "s", Script = "s", Disabled = true }];
        var after = before with { Groups = [new Group { Name = "g", Unmanaged = false, Resources = resources }] };
        Assert.Equal(
            "Agents of the first release cannot read groups.resources.disabled, groups.resources.kind=rule, groups.unmanaged. "
                + "Upgrade web1 first.",
            OlderAgents.Refusal(before, after, mixed)?.Message);
        Assert.Null(OlderAgents.Refusal(before, before with { FenceLevels = [], Description = "changed" }, mixed));
        Assert.Null(OlderAgents.Refusal(after, after with { Description = "changed" }, mixed));
        Assert.Null(OlderAgents.Refusal(after, before, mixed));
        Assert.Null(OlderAgents.Refusal(before, after, mixed.With("web1", report => report with { MaxGroups = 255 })));
        Assert.Null(OlderAgents.Refusal(before, after, mixed.WithNode("web1", node => node with { Report = null })));
    }

    [Fact]
    public void A_replicated_database_waits_for_the_last_agent_without_attributes()
    {
        var example = Examples.Read("postgresql-paf");
        var servers = example.Groups[0] with { Resources = [(OcfResource)example.Groups[0].Resources[0] with { CommitAlone = null }] };
        var after = example with { Groups = [servers, example.Groups[1]] };
        var before = after with { Groups = [] };
        var current = after.Nodes.Aggregate(Pictures.Healthy(before, "db1"),
            (all, node) => all.With(node.Name, report => report with { AgentVersion = "0.4.0", MaxGroups = 255, Observations = [] }));
        var mixed = current.With("db2", report => report with { AgentVersion = "0.3.0", Observations = null });
        Assert.Null(OlderAgents.Refusal(before, after, current));
        Assert.Matches("cannot read .*coordinated. Upgrade db2 first", OlderAgents.Refusal(before, after, mixed)?.Message);
        Assert.Contains("0.7.0 cannot read commitAlone", OlderAgents.Refusal(after, example, current)?.Message);
    }

    [Fact]
    public void The_length_of_a_hold_waits_for_the_last_agent_that_cannot_read_it()
    {
        var before = Samples.Topology("c");
        var after = before with { Timing = before.Timing with { HoldMs = 0 } };
        var current = before.Nodes.Aggregate(Pictures.Healthy(before, "lb1"),
            (all, node) => all.With(node.Name, report => report with { AgentVersion = "0.7.0", MaxGroups = 255, Observations = [] }));
        var mixed = current.With("lb2", report => report with { AgentVersion = "0.6.0" });
        Assert.Null(OlderAgents.Refusal(before, after, current));
        Assert.Equal("Agents older than 0.7.0 cannot read holdMs. Upgrade lb2 first.", OlderAgents.Refusal(before, after, mixed)?.Message);
    }

    [Fact]
    public void Overruling_the_self_test_waits_for_the_last_agent_that_cannot_read_it()
    {
        var before = Examples.Read("lvs-dr");
        var service = before.VirtualServices[0];
        var after = before with { VirtualServices = [service with { RealServers = [service.RealServers[0] with { SelfTest = false }] }] };
        var current = before.Nodes.Aggregate(Pictures.Healthy(before, "lb1"),
            (all, node) => all.With(node.Name, report => report with { AgentVersion = "0.7.0", MaxGroups = 255, Observations = [] }));
        var mixed = current.With("lb2", report => report with { AgentVersion = "0.6.0" });
        Assert.Null(OlderAgents.Refusal(before, after, current));
        Assert.Equal("Agents older than 0.7.0 cannot read selfTest. Upgrade lb2 first.",
            OlderAgents.Refusal(before, after, mixed)?.Message);
    }

    [Fact]
    public void Idle_timeouts_wait_for_the_last_agent_that_cannot_read_them()
    {
        var before = Examples.Read("lvs-dr");
        var director = new DirectorResource { Name = "ipvs", Timeouts = new IdleTimeouts { TcpSeconds = 7200 } };
        var after = before with { Groups = [before.Groups[0] with { Resources = [director] }] };
        var current = before.Nodes.Aggregate(Pictures.Healthy(before, "lb1"),
            (all, node) => all.With(node.Name, report => report with { AgentVersion = "0.6.0", MaxGroups = 255, Observations = [] }));
        var mixed = current.With("lb2", report => report with { AgentVersion = "0.5.0" });
        Assert.Null(OlderAgents.Refusal(before, after, current));
        Assert.Null(OlderAgents.Refusal(after, before, mixed));
        Assert.Equal("Agents older than 0.6.0 cannot read timeouts. Upgrade lb2 first.",
            OlderAgents.Refusal(before, after, mixed)?.Message);
    }

    [Fact]
    public void Every_resource_kind_of_the_first_release_is_readable()
    {
        Resource[] resources =
        [
            new IpResource { Name = "a", Address = "192.0.2.1", PrefixLength = 24, Interface = "eth0" },
            new SystemdResource { Name = "b", Unit = "b", OnEveryMember = true },
            new LsbResource { Name = "c", Script = "c" },
            new OcfResource { Name = "d", Type = "Dummy" },
            new FilesystemResource { Name = "e", Device = "/dev/sdb", Directory = "/e", FsType = "xfs", Options = "ro" },
            new VmResource { Name = "f", Config = "/f.xml" },
            new RouteResource { Name = "g", Destination = "192.0.2.0/24" },
            new CommandResource { Name = "h", Start = ["true"], Stop = ["true"] },
            new DirectorResource { Name = "i" },
        ];
        Assert.Empty(FirstReleaseModel.Unknown(Samples.Topology("c") with
        {
            Groups = [new Group { Name = "g", Resources = resources, Constraints = [new(ConstraintKind.After, "other")] }],
            FenceDevices = [new FenceDevice { Name = "pdu", Agent = "fence_apc", Nodes = ["lb1"] }],
        }));
    }
}
