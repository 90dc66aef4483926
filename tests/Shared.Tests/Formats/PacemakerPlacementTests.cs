using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

public class PacemakerPlacementTests
{
    private const string Three = "primitive a Dummy\nprimitive b Dummy\nprimitive c Dummy\n";
    private const string Rack = "Rules take rack as constant. If an agent or a script changes it, use a condition instead.";
    private const string Uname = "The name must be what uname -n prints there.";
    private const string RackWarnings = $"1: {Rack} Node n1. {Uname}\n2: {Rack} Node n2. {Uname}";

    [Theory]
    [InlineData("location 1 a -inf: n1\nlocation 2 a inf: n1\nlocation 3 a 50: n2\nlocation 4 a 5: N2", "n1=-1000000 n2=55")]
    [InlineData("location 1 a rule 200: #uname eq n2 \\\n rule 100: #uname ne n3", "n1=100 n2=300")]
    [InlineData("location 1 a rule -inf: not_defined rack or rack number:gt 1", "n2=-1000000 n3=-1000000", RackWarnings)]
    [InlineData("location 1 a rule rack: defined rack", "n1=1 n2=2", RackWarnings)]
    [InlineData("location 1 /^[ab]$/ 7: n1\nlocation 2 { a c } 1: n1\ntag t a b\nlocation 3 t 2: n3", "n1=8 n3=2")]
    [InlineData("location 1 b 100: n2\nlocation 2 c 10: n2\ncolocation 3 inf: b a\ncolocation 4 inf: c b", "n2=110")]
    public void Scores_add_up(string text, string expected, string warnings = "")
    {
        var import = PacemakerImport.Crm(Three + text);
        Assert.Equal(expected, import.Scores("a"));
        Assert.Equal(warnings, import.Warnings);
    }

    [Theory]
    [InlineData("colocation k inf: a b", "a with b")]
    [InlineData("colocation k inf: a b c", "b with a, c with b")]
    [InlineData("colocation k inf: ( a b ) c", "a with c, b with c")]
    [InlineData("colocation k -inf: a b c", "b apart a, c apart a, c apart b")]
    [InlineData("order k Mandatory: b:stop a:stop", "b after a")]
    [InlineData("order k inf: a (b c)", "b after a, c after a")]
    [InlineData("order k Optional: a b\norder l 0: b c", "b after? a, c after? b")]
    [InlineData("colocation k inf: a b\norder l a b", "a with b, b after a")]
    [InlineData("clone all a\ncolocation k inf: b all", "b with a")]
    [InlineData("ms m a\ncolocation k inf: b m:Master\norder l m:promote b:start",
        "a-primary with a, b after a-primary, b with a-primary")]
    public void Constraints_keep_their_direction(string text, string expected)
    {
        var import = PacemakerImport.Crm(Three + text);
        Assert.Equal(expected, import.Constraints());
        Assert.Equal("", import.Warnings);
    }

    [Theory]
    [InlineData("colocation k -5000: a b", "", "no longer avoids")]
    [InlineData("colocation k 2000: a b", "a with b", "becomes mandatory")]
    [InlineData("colocation k inf: a b\ncolocation l inf: a c", "a with b, a with c, c with b", "needs both on one node")]
    [InlineData("order k a b\norder l Optional: b a", "b after a", "contradicts")]
    [InlineData("order k [ a b ] c", "c after? a, c after? b", "any one of a set")]
    [InlineData("order k Optional: a:start b:stop", "", "between a start and a stop")]
    [InlineData("order k a gone", "", "gone is not an imported resource")]
    [InlineData("location k a rule -inf: date spec hours=9-16", "", "depends on the date")]
    [InlineData("location k a rule 2000: set_by_an_agent eq 1", "", "set at run time")]
    [InlineData("clone all a meta clone-max=2", "", "fixed to n1, n2")]
    [InlineData("clone all a params clone-max=2", "", "fixed to n1, n2")]
    [InlineData("ms m a meta master-max=2", "a-primary with a", "Only one copy is promoted")]
    [InlineData("rsc_ticket k site: a loss-policy=stop", "", "imported disabled")]
    public void What_cannot_be_kept_says_how_it_will_differ(string text, string constraints, string warning)
    {
        var import = PacemakerImport.Crm(Three + text);
        Assert.Equal(constraints, import.Constraints());
        Assert.Contains(warning, import.Warnings, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("order k a b\norder l b a")]
    [InlineData("group g a b\norder k b a")]
    [InlineData("group g a b\norder k b c\norder l c a")]
    [InlineData("order k a:start b:stop")]
    public void A_mandatory_order_that_cannot_be_kept_is_an_error(string text) => Assert.Contains("mandatory order",
        Assert.Single(PacemakerImport.Crm(Three + text).Lines(Contracts.ImportOutcome.Error)), StringComparison.Ordinal);

    [Fact]
    public void A_group_is_split_where_another_resource_starts_between_its_members() => Assert.Equal(
        "b after c-primary, b after g, b with g, c-primary after g, c-primary with c, g with c-primary",
        PacemakerImport.Crm(Three + "group g a b\nms m c\ncolocation j inf: g m:Master\norder k a m:promote\norder l m:promote b:start")
            .Constraints());

    [Theory]
    [InlineData("location k a resource-discovery=exclusive rule 0: defined rack\nlocation l a 9: n3", "n1=0 n2=0")]
    [InlineData("clone all a\nlocation k all resource-discovery=exclusive 5: n2", "n2=5")]
    public void Exclusive_discovery_limits_a_resource_to_the_matching_nodes(string text, string scores)
    {
        var import = PacemakerImport.Crm(Three + text);
        Assert.Equal((true, scores, false), (import.Group("a").PreferredOnly, import.Scores("a"), import.Group("b").PreferredOnly));
    }

    [Theory]
    [InlineData("Filesystem device=/dev/sdb directory=/srv fstype=gfs2")]
    [InlineData("Filesystem device=/dev/sdb directory=/srv fstype=gfs2 run_fsck=force")]
    [InlineData("systemd:dlm")]
    public void What_needs_DLM_needs_a_decision(string agent)
    {
        var report = PacemakerImport.Crm($"primitive a {agent}\nclone all a").Report;
        Assert.Contains(report.Questions, q => q is { Key: "unsupported.a", Required: true });
        Assert.Contains(report.Problems, p => p.Code == "agent-unsupported");
    }

    [Fact]
    public void An_opt_in_cluster_runs_a_group_only_where_it_is_allowed()
    {
        var import = PacemakerImport.Crm(Three + "property symmetric-cluster=false\nlocation 1 a 0: n2\nlocation 2 b 5: n1");
        Assert.Equal((true, "n2=0"), (import.Group("a").PreferredOnly, import.Scores("a")));
        Assert.True(import.Group("c").Disabled);
    }

    [Fact]
    public void Meta_attributes_and_defaults_are_inherited()
    {
        var import = PacemakerImport.Crm("""
            primitive a Dummy op stop timeout=5
            primitive b Dummy meta resource-stickiness=1
            primitive c Dummy meta target-role=Stopped
            primitive d Dummy meta is-managed=false migration-threshold=1
            group g a b c meta resource-stickiness=100
            rsc_defaults resource-stickiness=7 failure-timeout=2min
            op_defaults timeout=240s
            """);
        var (g, a) = (import.Group("g"), import.Resource<OcfResource>("a"));
        Assert.Equal((2, 101, 3, 120_000, false), (g.Resources.Count, g.Stickiness, g.MigrationThreshold, g.FailureTimeoutMs, g.Disabled));
        Assert.Equal((240_000, 5_000, 240_000), (a.StartTimeoutMs, a.StopTimeoutMs, a.MonitorTimeoutMs));
        Assert.Equal(("c with g", true), (import.Constraints(), import.Group("c").Disabled));
        Assert.Equal((true, 7, 1), (import.Group("d").Unmanaged, import.Group("d").Stickiness, import.Group("d").MigrationThreshold));
    }

    [Fact]
    public void By_default_a_group_restarts_in_place_forgets_failures_and_ranks_no_node()
    {
        var import = PacemakerImport.Crm(Three);
        Assert.Equal((3, 600_000), (import.Group("a").MigrationThreshold, import.Group("a").FailureTimeoutMs));
        Assert.Single(import.Topology.Nodes.DistinctBy(n => n.Priority));
    }

    [Fact]
    public void The_primary_role_has_its_own_times_and_locations()
    {
        var import = PacemakerImport.Crm("""
            primitive disk ocf:linbit:drbd drbd_resource=r0 op monitor interval=29 role=Master op monitor interval=31 op promote timeout=90
            clone disks disk meta promotable=true notify=true
            location l disks rule $role=Master 50: #uname eq n2
            location m disks -inf: n3
            """);
        var (disk, role) = (import.Resource<OcfResource>("disk"), import.Resource<PrimaryResource>("disk-primary"));
        Assert.Contains("drbd-fence-peer", import.Warnings, StringComparison.Ordinal);
        Assert.Equal((true, true, 31_000), (disk.Promotable, disk.OnEveryMember, disk.MonitorIntervalMs));
        Assert.Equal(("disk", 90_000, 29_000), (role.Of, role.StartTimeoutMs, role.MonitorIntervalMs));
        Assert.Equal(("n3=-1000000", "n2=50 n3=-1000000"), (import.Scores("disk"), import.Scores("disk-primary")));
    }

    [Theory]
    [InlineData("-inf: not_defined pingd or pingd lte 0", 1)]
    [InlineData("pingd: defined pingd", 2)]
    [InlineData("100: #uname eq n1", 0)]
    public void Ping_becomes_ping_groups_where_a_rule_reads_it(string rule, int groups)
    {
        var topology = PacemakerImport.Crm(
            $"primitive a Dummy\nprimitive p ocf:pacemaker:ping host_list='192.0.2.8 192.0.2.9' multiplier=9\nclone ps p\nlocation l a "
                + $"rule {rule}").Topology;
        Assert.Equal(groups, topology.PingGroups.Count);
        Assert.Equal(groups == 0 ? [] : ["192.0.2.8", "192.0.2.9"], topology.PingGroups.SelectMany(g => g.Addresses));
        Assert.Equal("a", Assert.Single(topology.Groups).Name);
    }

    [Fact]
    public void Ethmonitor_becomes_a_condition()
    {
        var import =
            PacemakerImport.Crm(Three + "primitive e ethmonitor interface=eth1\nclone es e\nlocation l a rule -inf: ethmonitor-eth1 ne 1");
        Assert.Equal("eth1", Assert.IsType<InterfaceCondition>(Assert.Single(import.Group("a").Conditions!)).Interface);
        Assert.Equal("", import.Scores("a"));
    }

    [Fact]
    public void An_added_voter_runs_neither_clones_nor_groups_without_a_VIP()
    {
        var crm = """
            node a
            node b
            primitive disk Dummy
            clone storage disk
            primitive vm1 Dummy
            property stonith-enabled=false
            """u8.ToArray();
        ImportFile[] files = [new("crm.txt", crm), new("hosts", "192.168.4.1 a\n192.168.4.2 b\n"u8.ToArray())];
        var report = Importer.Read(new() { Name = "c", Files = files, Voters = [new("v", "192.168.4.9")] });
        Assert.False(TopologyRules.Forbid(report.Problems), string.Join('\n', report.Problems));
        Assert.Equal([-1, -1], report.Topology!.Groups.Select(group => group.PreferenceOf("v")?.Score ?? 0));
    }

    [Fact]
    public void Virtual_machines_on_OCFS2_need_neither_DLM_nor_addresses()
    {
        var import = new PacemakerImport(Fixtures.Files("pacemaker-kvm-ocfs2"));
        Assert.True(import.Group("storage").Resources
            is [SystemdResource { Unit: "o2cb", OnEveryMember: true }, FilesystemResource { OnEveryMember: true }]);
        Assert.NotNull(LiveMigration.MachineOf(import.Group("vm1").Resources));
        Assert.Equal("vm1 after storage, vm1 with storage", import.Constraints());
        Assert.Equal("192.168.4.0", Assert.Single(import.Topology.Paths).Network);
        Assert.Contains("o2cb stack replaces it", import.Warnings, StringComparison.Ordinal);
    }
}
