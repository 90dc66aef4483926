using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.PacemakerImport;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>What changes while a cluster runs: roles, attributes, and the copies of clones.</summary>
public class PacemakerStateTests
{
    private const string Pgsql = "primitive db pgsql params rep_mode=sync\nms dbs db meta notify=true";
    private const string Reader = "primitive reader IPaddr2 params ip=192.0.2.101";

    [Theory]
    [InlineData("create db redis;promotable db notify=true", 20_000)]
    [InlineData("create db redis promotable", 20_000)]
    [InlineData("create db redis --no-default-ops;master dbs db", 20_000)]
    [InlineData("create db pgsql;clone db promotable=true", 29_000)]
    [InlineData("create db redis clone;meta db-clone promotable=true", 20_000)]
    [InlineData("create db redis --group g;promotable g", 20_000)]
    [InlineData("create db redis;update db op monitor role=Master interval=50s;promotable db", 50_000)]
    [InlineData("create db redis op monitor interval=5s;promotable db", 0)]
    [InlineData("create db redis promotable;op remove db monitor role=Master", 0)]
    public void A_primary_has_the_monitor_that_pcs_gives_it_or_a_warning(string commands, int intervalMs)
    {
        var import = File("s.sh", "pcs cluster setup c n1 n2 n3" + $";{commands}".Replace(";", "\npcs resource "));
        Assert.Equal(intervalMs, import.Resource<PrimaryResource>("db-primary").MonitorIntervalMs);
        Assert.Equal(intervalMs == 0, import.Report.Problems.Any(problem => problem.Code == "primary-unmonitored"));
    }

    [Theory]
    [InlineData(Pgsql, "db-data-status")]
    [InlineData(Pgsql, "db-status")]
    [InlineData(Pgsql, "master-db")]
    [InlineData("primitive db mariadb params reader_attribute=fresh\nclone dbs db meta promotable=true", "fresh")]
    [InlineData("primitive db ocf:site:store\nms dbs db", "db_lag")]
    public void An_agents_attribute_bans_nobody(string database, string name)
    {
        var import = Crm($"node n3 attributes {name}=1\n{database}\n{Reader}\nlocation r reader rule -inf: {name} ne 1");
        Assert.Empty(import.Scores("reader"));
        Assert.Contains($"{name} looks like an agent's state", import.Warnings);
        Assert.Contains("with db and apart from db-primary", import.Warnings);
        import.Report.Differs("Plan downtime");
    }

    [Theory]
    [InlineData("standby")]
    [InlineData("'#health-disk'")]
    [InlineData("hana_ha1_roles")]
    public void Nor_does_one_that_pcs_has_set(string name)
    {
        var import = File("s.sh", $"pcs cluster setup c n1 n2 n3\npcs node attribute n3 {name}=on\npcs resource create a Dummy\n"
            + $"pcs constraint location a rule score=-INFINITY {name} eq on");
        Assert.Empty(import.Scores("a"));
        Assert.Contains("It is not applied to a", import.Warnings);
    }

    [Fact]
    public void A_fence_level_survives_an_attribute_that_may_change()
    {
        var import = File("s.sh", """
            pcs cluster setup c n1 n2 n3
            pcs resource create app ocf:site:app
            pcs node attribute n1 app-rack=1
            pcs stonith create a fence_apc pcmk_host_list=n1
            pcs stonith create b fence_apc pcmk_host_list=n1
            pcs stonith level add 1 attrib%app-rack=1 a,b
            """);
        Assert.Equal(["a", "b"], Assert.Single(import.Report.Created().FenceLevels!).Devices);
    }

    [Fact]
    public void A_label_beside_a_database_applies_with_a_warning()
    {
        var import = Crm($"node n3 attributes db-role=no\n{Pgsql}\nlocation r dbs rule -inf: db-role eq no");
        Assert.Equal("n3=-1000000", import.Scores("db"));
        Assert.Contains("Rules take db-role as constant", import.Warnings);
    }

    [Fact]
    public void Only_what_reaches_the_topology_is_called_imported()
    {
        static string Set(string tag, string pairs) => $"\n<{tag}>\n"
            + string.Concat(pairs.Split(' ').Select(p => $"<nvpair name='{p.Replace("=", "' value='")}'/>\n")) + $"</{tag}>\n";
        var import = File("cib.xml", "<cib><configuration><crm_config>"
            + Set("cluster_property_set", "have-watchdog=false stop-orphan-resources=true placement-strategy=default")
            + "</crm_config><nodes><node id='1' uname='n1'>" + Set("instance_attributes", "rack=1 load=2 standby=on")
            + "</node></nodes><resources><primitive id='a' class='ocf' provider='heartbeat' type='Dummy'>"
            + Set("meta_attributes", "resource-stickiness=5 priority=0 notify=true interleave=true")
            + "</primitive></resources><rsc_defaults>" + Set("meta_attributes", "resource-stickiness=9")
            + "</rsc_defaults></configuration><status><node_state id='1'><transient_attributes id='1'>"
            + Set("instance_attributes", "load=3") + "</transient_attributes></node_state></status></cib>");
        Assert.Equal(["standby", "resource-stickiness"],
            import.Lines(ImportOutcome.Applied).Where(line => line.Contains("is imported")).Select(line => line.Split(' ')[3]));
        Assert.Matches("^[0-9]+: load looks like an agent's state.*$", import.Warnings);
    }

    [Theory]
    [InlineData("clone w worker\norder o Mandatory: apis w", true)]
    [InlineData("clone w worker meta interleave=true\norder o Mandatory: apis w require-all=false", true)]
    [InlineData("group w worker\norder o inf: apis w", true)]
    [InlineData("primitive w Dummy\ncolocation c inf: worker w\norder o inf: apis worker", true)]
    [InlineData("clone w worker meta interleave=true\norder o Mandatory: apis w", false)]
    public void What_follows_a_clone_on_other_nodes_starts_if_it_did_under_Pacemaker(string rest, bool starts)
    {
        var import = Crm($"primitive api Dummy\nprimitive worker Dummy\nclone apis api\n{rest}\nlocation a apis -inf: n3\n"
            + "location l w resource-discovery=exclusive 0: n3");
        Assert.Contains(starts ? "after? api" : "after api", import.Constraints());
        Assert.Equal(starts, import.Warnings.Contains("the order becomes optional"));
        Assert.Equal(!starts, import.Report.Problems.Any(problem => problem.Code == "never-starts"));
    }

    [Theory]
    [InlineData("systemd:app", "app-status")]
    [InlineData("lsb:app", "ready")]
    public void A_script_may_change_any_label_that_a_rule_reads(string agent, string name) =>
        Assert.Contains($"Rules take {name} as constant",
            Crm($"node n3 attributes {name}=down\nprimitive a {agent}\nlocation r a rule -inf: {name} ne up").Warnings);

    [Theory]
    [InlineData("location cli-prefer-a a role=Started inf: n2", "cli-prefer-a")]
    [InlineData("location cli-ban-a-on-n2 a -inf: n2", "cli-ban-a-on-n2")]
    [InlineData("location cli-standby-a a rule -inf: #uname eq n2", "cli-standby-a")]
    [InlineData("pcs resource ban a n2", "cli-ban-a-on-n2")]
    [InlineData("pcs resource move-with-constraint a n2", "cli-prefer-a")]
    public void What_a_move_left_behind_applies_with_a_warning(string line, string id)
    {
        var import = line is ['p', ..] ? File("s.sh", $"pcs cluster setup c n1 n2 n3\npcs resource create a Dummy\n{line}")
            : Crm($"primitive a Dummy\n{line}");
        Assert.StartsWith("n2=", import.Scores("a"));
        Assert.Matches($"{id} is left over.*of a for n2", import.Warnings);
    }

    [Fact]
    public void So_does_one_that_pcs_lists() => Assert.Contains("cli-prefer-a is left over", File("config.txt", """
        Cluster Name: c
        Corosync Nodes:
         n1 n2 n3
        Pacemaker Nodes:
         n1 n2 n3
        Resources:
         Resource: a (class=ocf provider=heartbeat type=Dummy)
        Location Constraints:
          Resource: a
            Enabled on: n2 (score:INFINITY) (role: Started) (id:cli-prefer-a)
        """).Warnings);

    [Theory]
    [InlineData("location client a inf: n2")]
    [InlineData("location cli-prefer-a a rule inf: #uname eq n2 and date lt 2020-01-01")]
    public void Other_locations_and_moves_with_a_lifetime_are_no_leftovers(string line) =>
        Assert.DoesNotContain("left over", Crm($"primitive a Dummy\n{line}").Warnings);
}
