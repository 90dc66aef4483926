using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Against Stateful, the promotable example of Debian's resource-agents, and against scripts for what it cannot do.</summary>
[Trait("Needs", "/run")]
public sealed class PromotionTests : IDisposable
{
    private const string Stateful = "/usr/lib/ocf/resource.d/heartbeat/Stateful";

    private static readonly PrimaryResource Role = new() { Name = "role", Of = "disk", StopTimeoutMs = 60_000, MonitorTimeoutMs = 60_000 };

    private readonly TemporaryFolder _folder = new();
    private readonly MemoryKernel _kernel = new(TimeProvider.System);
    private readonly List<int?> _scores = [];
    private OcfResource _clone;
    private PromotableCopies _copies;
    private string _root = KindSurroundings.DefaultOcfRoot;

    public PromotionTests()
    {
        _clone = new OcfResource
        {
            Name = "disk",
            Type = "Stateful",
            OnEveryMember = true,
            Promotable = true,
            MonitorTimeoutMs = 60_000,
            Parameters = new Dictionary<string, string>(StringComparer.Ordinal) { ["state"] = State },
        };
        _copies = NewAgent();
    }

    private string State => Path.Combine(_folder.Path, "state");

    [FoundFact(Stateful)]
    public void A_copy_starts_as_secondary_is_promoted_and_demoted_and_reports_its_score()
    {
        Assert.Null(Control(_clone).Start());
        Assert.Equal(ResourceCondition.Stopped, Control(Role).Ask(default)!.Condition);

        Assert.Null(Control(Role).Start());
        Assert.Equal("master\n", File.ReadAllText(State));
        Assert.Equal(ResourceCondition.Running, Control(_clone).Ask(default)!.Condition);

        Assert.Null(Control(Role).Stop(default));
        Assert.Equal("slave\n", File.ReadAllText(State));
        Assert.Null(Control(_clone).Stop(default));
        Assert.Null(Control(Role).Stop(default));
        Assert.Equal([5, 10, 5, null], _scores);
    }

    [FoundFact(Stateful)]
    public void A_new_agent_keeps_a_primary_that_it_has_adopted_and_demotes_any_other()
    {
        File.WriteAllText(State, "master\n");
        Assert.Equal(ResourceCondition.Running, Control(Role).Probe(default)!.Condition);
        Assert.Null(Control(_clone).Start());
        Assert.Equal("master\n", File.ReadAllText(State));

        _copies = NewAgent();
        Assert.Null(Control(_clone).Start());
        Assert.Equal("slave\n", File.ReadAllText(State));
    }

    [FoundFact(Stateful)]
    public void A_copy_that_someone_else_promotes_has_failed()
    {
        Assert.Null(Control(_clone).Start());
        File.WriteAllText(State, "master\n");

        Assert.Equal(ResourceCondition.Unknown, Control(_clone).Ask(default)!.Condition);
        Assert.Null(Control(_clone).Stop(default));
        Assert.False(File.Exists(State));
    }

    [Fact]
    public void After_a_killed_promotion_the_role_has_stopped_only_when_the_copy_has()
    {
        Agent("""
            s=$OCF_RESKEY_state
            case $1 in
                monitor) test ! -e $s.off || exit 7 ;;
                promote) kill -KILL $$ ;;
                stop) test -e $s.may && touch $s.off && echo stop >>$s ;;
                start) rm $s.off && echo start >>$s ;;
            esac
            """);

        Assert.NotNull(Control(Role).Start());
        Assert.NotNull(Control(Role with { StopTimeoutMs = 100 }).Stop(default));
        File.WriteAllText(State + ".may", "");
        Assert.Null(Control(Role).Stop(default));
        Assert.Equal(["stop", "start"], File.ReadAllLines(State));
    }

    [Fact]
    public void A_refused_promotion_leaves_the_secondary_running()
    {
        Agent("""
            case $1 in
                promote) exit 1 ;;
                stop | start) echo $1 >>$OCF_RESKEY_state ;;
            esac
            """);

        Assert.NotNull(Control(Role).Start());
        Assert.Null(Control(Role).Stop(default));
        Assert.False(File.Exists(State));
    }

    [Fact]
    public void A_stale_copy_is_not_promoted()
    {
        Agent("test $1 != promote || touch $OCF_RESKEY_state");
        _copies.Verify = _ => new(Score: null, ["b"]);

        Assert.Contains("they are on b", Control(Role).Start()?.ToString(), StringComparison.Ordinal);
        Assert.False(File.Exists(State));
    }

    [Fact]
    public void A_call_that_the_score_tool_refuses_is_named()
    {
        Agent("test $1 != start || crm_attribute --pattern x -v 5 || true");

        Assert.Null(Control(_clone).Start());
        Assert.Equal("crm_attribute --pattern", _copies.Rate("disk").RefusedCall);
    }

    [Fact]
    public void A_failed_primary_that_refuses_the_demotion_is_stopped()
    {
        Agent("""
            case $1 in
                monitor) test -e $OCF_RESKEY_state && exit 7; exit 9 ;;
                demote) exit 1 ;;
                stop) touch $OCF_RESKEY_state ;;
            esac
            """);

        Assert.Equal(ResourceCondition.Unknown, Control(Role).Ask(default)!.Condition);
        Assert.Null(Control(Role).Stop(default));
        Assert.True(File.Exists(State));
    }

    [Fact]
    public void A_demotion_that_leaves_it_primary_is_a_failed_stop()
    {
        Agent("test $1 != monitor || exit 8");

        Assert.NotNull(Control(Role with { StopTimeoutMs = 100 }).Stop(default));
    }

    [Fact]
    public void The_agent_is_notified_and_told_only_of_the_nodes_that_may_run_it()
    {
        Agent("""
            m=OCF_RESKEY_CRM_meta
            test $1 != monitor || exit 8
            echo $1 $(printenv ${m}_notify_type ${m}_notify_operation ${m}_notify ${m}_clone_max ${m}_master_max) >>$OCF_RESKEY_state
            """);

        Assert.Null(Control(Role).Start());
        Assert.Equal(["notify pre promote true 2 1", "promote true 2 1", "notify post promote true 2 1"], File.ReadAllLines(State));
    }

    [Theory]
    [InlineData("$HA_SBIN_DIR/crm_master -Q -l reboot -v 10000", 10_000)]
    [InlineData("crm_master -v5 && crm_master -v $(($(crm_master -q -l reboot -G) + 1))", 6)]
    [InlineData("crm_attribute --promotion --update=INFINITY --node a", 1_000_000)]
    [InlineData("crm_master -v 5 && crm_master -l reboot -D && ! crm_master -G", null)]
    [InlineData("crm_attribute -p $OCF_RESOURCE_INSTANCE -v 7", 7)]
    [InlineData("crm_attribute --promotion=disk -v 7 && crm_attribute -p -v $(($(crm_attribute -pdisk -q -G) + 1))", 8)]
    [InlineData("! crm_attribute -p other -v 7", null)]
    [InlineData("crm_master -v -INFINITY", -1_000_000)]
    [InlineData("! crm_master -N other -v 5 && ! crm_attribute -n other -v 5", null)]
    public void Pacemakers_tools_set_the_score(string calls, int? score)
    {
        Agent($"test $1 != start || {{ {calls}; }}");

        Assert.Null(Control(_clone).Start());
        Assert.Equal(score, _copies.Score("disk"));
    }

    public void Dispose()
    {
        _copies.Dispose();
        _kernel.Dispose();
        _folder.Dispose();
    }

    private void Agent(string script)
    {
        _root = _folder.Path;
        Directory.CreateDirectory(Path.Combine(_root, "resource.d/heartbeat"));
        _folder.Script("resource.d/heartbeat/Script", script);
        _clone = _clone with { Type = "Script" };
    }

    private PromotableCopies NewAgent() => new(Path.Combine(_folder.Path, "bin"), _folder.Path, () => new ClusterTopology
    {
        Name = "c",
        Nodes = [new Node { Name = "a" }, new Node { Name = "b" }, new Node { Name = "voter" }],
        Groups = [new Group { Name = "disks", Resources = [_clone], Preferences = [new NodePreference("voter", -1)] }],
    })
    {
        ScoreChanged = () => _scores.Add(_copies.Score("disk")),
    };

    private ResourceControl Control(Resource resource) =>
        new(resource, ResourceKinds.Of(resource, new KindSurroundings(_kernel, "a", 3) { OcfRoot = _root, Copies = _copies })!);
}
