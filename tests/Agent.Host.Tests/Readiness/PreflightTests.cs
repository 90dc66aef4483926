using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Readiness;

public sealed class PreflightTests
{
    private static readonly MachineFacts Ready = new("lb1", "6.1.0", ClockIsSynchronised: true, HasGate: true, HasIpvs: true, Rivals: []);

    private static readonly ClusterTopology Topology = new()
    {
        Name = "c",
        Nodes = [new Node { Name = "lb1", Roles = [NodeRole.Director] }, new Node { Name = "web1", Roles = [NodeRole.RealServer] }],
        VirtualServices = [new VirtualService { Name = "http" }],
    };

    [Theory]
    [InlineData("redis", "CIB_file=<(cibadmin -Q \\", true)]
    [InlineData("redis", "CIB_file=<(cibadmin -Q) \\", false)]
    [InlineData("pgsqlms", "CIB_file=<(cibadmin -Q \\", false)]
    public void An_open_parenthesis_before_crm_mon_is_found_for_the_agents_that_it_breaks(string type, string line, bool isBroken)
    {
        using var root = new TemporaryFolder();
        File.WriteAllText(Directory.CreateDirectory(root.Path + "/lib/heartbeat").FullName + "/ocf-shellfuncs", line + "\ncrm_mon\n");
        Assert.Equal(isBroken,
            PacemakerCalls.BrokenLibrary(new() { Name = "db", Type = type, Coordinated = true }, root.Path) is not null);
    }

    [Theory]
    [InlineData("mariadb", "warn", "attrd_updater (db)")]
    [InlineData("conntrackd", "good", "installed")]
    [Trait("Suite", "extended")]
    public void A_promotable_agent_is_searched_for_tools_of_Pacemaker(string type, string grade, string words)
    {
        var copy = new OcfResource { Name = "db", Type = type, OnEveryMember = true, Promotable = true };
        var found = MissingResources.Of(Samples.Pair() with { Groups = [new Group { Name = "g", Resources = [copy] }] }, "a")!;
        Assert.Equal(grade, found.Grade);
        Assert.Contains(words, found.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Missing_scripts_and_agents_are_named_on_the_nodes_that_may_run_them()
    {
        Resource[] resources =
        [
            new LsbResource { Name = "web", Script = "no-such-httpd" },
            new OcfResource { Name = "db", Type = "NoSuchAgent" },
            new CommandResource { Name = "fine", Start = ["true"], Stop = ["true"] },
            new FilesystemResource { Name = "data", Device = "/dev/vdb", Directory = "/data", FsType = "ext4" },
            new CommandResource { Name = "on-the-mount", Start = ["/data/start"], Stop = ["/data/stop"] },
        ];
        var topology = Samples.Pair() with
        {
            Groups = [new Group { Name = "g", Resources = resources, Preferences = [new NodePreference("b", -1)] }],
        };

        Assert.Equal(
            "Not installed on this node: /etc/init.d/no-such-httpd (web), /usr/lib/ocf/resource.d/heartbeat/NoSuchAgent (db). "
            + "Install them, or correct the resources.",
            MissingResources.Of(topology, "a")?.Detail);
        Assert.Null(MissingResources.Of(topology, "b"));
    }

    [Fact]
    public void The_program_of_a_check_must_be_executable_where_it_runs()
    {
        var condition = new ScriptCondition { Name = "app", Command = ["/etc/passwd"], Nodes = ["a"] };
        var topology = Samples.Pair() with { Groups = [new Group { Name = "g", Conditions = [condition] }] };

        Assert.Contains("/etc/passwd (app)", MissingResources.Of(topology, "a")?.Detail);
        Assert.Null(MissingResources.Of(topology, "b"));
    }

    [Fact]
    public void The_alert_command_must_be_installed_on_each_node_but_the_witness()
    {
        var topology = Samples.Pair() with { Alerts = new() { Command = ["/usr/local/bin/no-such-mailer"] } };

        Assert.Contains("/usr/local/bin/no-such-mailer (alerts.command)", MissingResources.Of(topology, "b")?.Detail);
        Assert.Null(MissingResources.Of(topology with { Quorum = topology.Quorum with { Witness = "b" } }, "b"));
        Assert.Equal("good", MissingResources.Of(topology with { Alerts = new() { Command = ["sh", "-c", "true"] } }, "b")?.Grade);
    }

    [Fact]
    public void A_machine_that_is_ready_has_nothing_to_mend() => Assert.All(Of(Ready), f => Assert.Equal("good", f.Grade));

    public static TheoryData<MachineFacts, string, string> Unready => new()
    {
        { Ready with { Name = "localhost" }, PreflightCheck.Name, "hostnamectl hostname lb1" },
        { Ready with { ClockIsSynchronised = false }, PreflightCheck.Time, "Start chrony" },
        { Ready with { HasGate = false }, PreflightCheck.Kernel, "6.1.0 cannot run the VIP filter" },
        { Ready with { GateLimitation = "not permitted" }, PreflightCheck.Kernel, "lacks eBPF (not permitted)" },
        { Ready with { HasIpvs = false }, PreflightCheck.Modules, "modprobe ip_vs" },
        { Ready with { Rivals = ["heartbeat", "ldirectord"] }, PreflightCheck.Daemons, "heartbeat, ldirectord" },
    };

    [Theory]
    [MemberData(nameof(Unready))]
    public void What_is_missing_is_told_with_what_to_do(MachineFacts machine, string check, string advice)
    {
        var open = Assert.Single(Of(machine), f => f.Grade != "good");
        Assert.Equal(check, open.Check);
        Assert.Contains(advice, open.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_a_director_needs_ipvs() =>
        Assert.DoesNotContain(Preflight.Of(Ready with { Name = "web1", HasIpvs = false }, "web1", Topology), f => f.Check == PreflightCheck.Modules);

    [Theory]
    [InlineData(PathState.Up, "path-unusable other: gone", "heartbeats arrive")]
    [InlineData(PathState.Unknown, "path-unusable other: gone", "let UDP port 694 through")]
    [InlineData(PathState.Unknown, "path-unusable lan: Address already in use", "ss -ulpn")]
    public void A_port_that_is_taken_is_told_from_one_that_is_filtered(PathState state, string warning, string advice)
    {
        var topology = Topology with { Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Unicast }] };
        var peer = new PeerReport { Node = "web1", Paths = [new PathReport { Path = "lan", State = state }] };
        Assert.Contains(advice, Preflight.OfPorts(topology, [peer], [warning]).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_name_that_does_not_resolve_is_told()
    {
        var names = new NameWatch(name => name == "lb1");
        names.Ask(["lb1", "web1"]);
        Assert.True(SpinWait.SpinUntil(() => names.Finding is not null, TimeSpan.FromMinutes(1)));
        Assert.StartsWith("The name web1 does not resolve", names.Finding!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Facts_are_read_from_this_machine()
    {
        using var kernel = new MemoryKernel(TimeProvider.System);
        Assert.True(MachineFacts.Read(kernel).HasGate);
    }

    private static IReadOnlyList<PreflightFinding> Of(MachineFacts machine) => Preflight.Of(machine, "lb1", Topology);
}
