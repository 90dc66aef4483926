using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Tests.Formats;

public class PcsImportTests
{
    private const string Start = "pcs cluster setup c n1 n2\npcs resource create a Dummy\npcs resource create b Dummy\n";

    [Theory]
    [InlineData("pcs-script/setup.sh")]
    [InlineData("pcs-config/config.txt")]
    public void Commands_and_their_listing_give_the_same_cluster(string fixture) => IsTheShop(Text(fixture));

    [Fact]
    public void A_script_that_is_too_large_is_told_to_import_the_CIB() => Assert.Contains("pcs cluster cib",
        string.Concat(Imports.Read(("setup.sh", Start + "for i in {1..999999999}; do :; done\n")).Lines.Select(line => line.Message)));

    [Fact]
    public void A_listing_needs_no_corosync_nodes()
    {
        var report = Imports.Read(("config.txt", "Cluster Name: c\nCorosync Nodes:\nPacemaker Nodes:\n n1 n2\nResources:\n"
            + " Resource: a (class=ocf provider=heartbeat type=Dummy)\n"));
        Assert.Equal(["n1", "n2"], report.Created().Nodes.Select(n => n.Name));
    }

    [Fact]
    public void Every_block_of_a_session_is_read()
    {
        string[] blocks = [Start, "sudo pcs resource delete b", "pcs resource create b Dummy", "sudo pcs resource delete b"];
        var report = Imports.Read(("notes.md", string.Concat(blocks.Select(block => $"```\n{block}\n```\n"))));
        Assert.Equal("a", Assert.Single(report.Created().Groups).Name);
    }

    [Fact]
    public void Constraints_with_quoted_names_are_read() => IsTheShop(Text("pcs-config/config.txt").Split("Location Constraints:")[0] + """
        Location Constraints:
          resource 'front' prefers node 'n1' with score 50 (id: l1)
          resource 'front' (id: l2)
            Rules:
              Rule: score=20 (id: l2-rule)
                Expression: #uname eq n2 (id: l2-expr)
        Colocation Constraints:
          Started resource 'front' with Started resource 'web-clone' (id: c)
            score=INFINITY
        Order Set Constraints:
          Set Constraint: o
            Resource Set: o-set
              Resources: 'web-clone', 'front'
        Resources Defaults:
          Meta Attrs: defaults
            resource-stickiness=100 (id: s)
        """);

    [Theory]
    [InlineData("# ")]
    [InlineData("$ sudo ")]
    [InlineData("[root@n1 ~]# ")]
    public void A_session_is_read_without_its_prompts_and_output(string prompt)
    {
        var import = PacemakerImport.File("notes.txt", $"{prompt}pcs cluster setup --name c n1 n2\n{prompt}pcs cluster cib x\n"
            + $"{prompt}pcs -f x resource create a Dummy \\\n> op monitor interval=7s\nAssumed agent name (it's deduced)\n"
            + $"{prompt}pcs cluster cib-push x\nCIB updated\n");
        Assert.Equal((7_000, ""), (import.Resource<OcfResource>("a").MonitorIntervalMs, import.Warnings));
    }

    [Theory]
    [InlineData("pcs resource update a state=$(hostname)", ImportOutcome.Error, "Only the shell")]
    [InlineData("pcs resource update a state=/run/$NAME", ImportOutcome.Error, "value of NAME")]
    [InlineData("pcs resource update c password=hunter2", ImportOutcome.Error, "creates c")]
    [InlineData("pcs resource bundle create c", ImportOutcome.Error, "not read")]
    [InlineData("pcs resource disable a --simulate", ImportOutcome.Error, "not read")]
    [InlineData("  op monitor interval=5s", ImportOutcome.Error, "backslash")]
    [InlineData("pcs -f x resource disable a", ImportOutcome.Warning, "No cib-push")]
    [InlineData("test -f x && pcs resource disable a", ImportOutcome.Warning, "condition")]
    [InlineData("pcs resource create c ocf:own:thing", ImportOutcome.Warning, "omits")]
    public void What_cannot_be_known_is_said_on_its_line(string line, ImportOutcome outcome, string words)
    {
        var import = PacemakerImport.File("setup", Start + line);
        Assert.Contains(import.Lines(outcome), l => l[0] == '4' && l.Contains(words, StringComparison.Ordinal));
        Assert.DoesNotContain("hunter2", string.Concat(import.Report.Lines), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("site:store")]
    [InlineData("mssql:ag")]
    public void An_unknown_promotable_agent_runs_with_a_warning(string agent)
    {
        var import = PacemakerImport.Crm($"primitive db ocf:{agent}\nms db-clone db");
        Assert.Contains(import.Report.Questions, q => q is { Key: "unsupported.db", Required: false, Suggested: "run" });
        Assert.Contains("is not known to promote", string.Concat(import.Report.Lines), StringComparison.Ordinal);
        Assert.False(import.Group("db").Disabled);
    }

    [Theory]
    [InlineData("suse:SAPHana")]
    [InlineData("heartbeat:mysql")]
    public void An_agent_that_cannot_work_needs_a_decision(string agent)
    {
        var text = $"primitive db ocf:{agent}\nms db-clone db";
        Assert.Contains(PacemakerImport.Crm(text).Report.Problems, p => p is { Pointer: "/answers/unsupported.db", Severity: "error" });
        Assert.True(PacemakerImport.Crm(text, ("unsupported.db", "disable")).Group("db").Disabled is true);
        Assert.False(PacemakerImport.Crm(text, ("unsupported.db", "run")).Group("db").Disabled is true);
    }

    [Fact]
    public void A_DRBD_stack_is_one_takeover_decision()
    {
        const string Stack = "primitive disk ocf:linbit:drbd drbd_resource=r0\nms m disk\ncolocation c inf: fs m:Master\n"
            + "primitive fs Filesystem device=/dev/drbd0 directory=/srv fstype=ext4";
        Assert.Equal("takeover.disk-primary", Assert.Single(PacemakerImport.Crm(Stack).Report.Questions).Key);
        Assert.Equal(TakeoverPolicy.Timeout, PacemakerImport.Crm(Stack, ("takeover.disk-primary", "timeout")).Group("fs").Takeover);
        Assert.Null(PacemakerImport.Crm(Stack, ("takeover.disk-primary", "timeout"), ("takeover.fs", "fencing")).Group("fs").Takeover);
    }

    [Theory]
    [InlineData("pcs resource create")]
    [InlineData("crm configure primitive")]
    public void A_variable_from_outside_the_script_is_a_question(string command)
    {
        ImportFile[] files = [Fixtures.File("setup", $"#!/bin/sh\nVIP=$1\n{command} a IPaddr2 ip=$VIP cidr_netmask=24\n")];
        Assert.Contains(new PacemakerImport(files).Report.Questions, q => q is { Key: "variable.VIP", Required: true });
        Assert.Equal("192.0.2.9", new PacemakerImport(files, ("variable.VIP", "192.0.2.9")).Resource<IpResource>("a").Address);
    }

    private static string Text(string name) => File.ReadAllText(Path.Combine(Fixtures.Repository, "tests/Shared.Tests/Fixtures", name));

    private static void IsTheShop(string text)
    {
        var import = PacemakerImport.File("pasted", text);
        Assert.Equal(["n1", "n2"], import.Topology.Nodes.Select(n => n.Name));
        Assert.Equal(("front after web, front with web", "n1=50 n2=20"), (import.Constraints(), import.Scores("front")));
        Assert.Equal(100, import.Group("front").Stickiness);
        Assert.Equal(15_000, import.Resource<IpResource>("vip").MonitorIntervalMs);
        Assert.True(import.Resource<SystemdResource>("web").OnEveryMember);
        Assert.Equal(["hunter2", "hunter2"], import.Topology.FenceDevices.Select(d => d.Parameters["password"]));
        Assert.Equal(2, import.Topology.FenceLevels!.Count);
        Assert.DoesNotContain("hunter2", string.Concat(import.Report.Lines), StringComparison.Ordinal);
    }
}
