using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>Templates, setup scripts, printed exports, and imports that lack a file.</summary>
public class UnfinishedFileTests
{
    [Theory]
    [InlineData("keepalived.conf.j2", "vrrp_instance A {\n priority ?\n}\n")]
    [InlineData("ha.cf", "bcast eth0\nnode ?\n")]
    [InlineData("haresources.erb", "# web\nlb1 ? nginx\n")]
    [InlineData("ldirectord.cf", "virtual=192.0.2.1:80\n    real=?:80 gate\n")]
    [InlineData("ipvsadm.rules", "-A -t 192.0.2.1:80\n-a -t 192.0.2.1:80 -r ?\n")]
    [InlineData("corosync.conf", "totem {\n cluster_name: ?\n}\n")]
    [InlineData("crm.txt", "node a\nprimitive v IPaddr2 params ip=?\n")]
    [InlineData("cib.xml", "<cib>\n<nvpair name=\"ip\" value=\"?\"/></cib>\n")]
    public void A_template_is_one_error(string name, string text)
    {
        foreach (var placeholder in (string[])["{{ x }}", "{{.X}}", "{% if x %}", "<%= @x %>", "${VALUE}", "$VALUE"])
        {
            var report = Read((name, text.Replace("?", placeholder, StringComparison.Ordinal)));
            var line = Assert.Single(report.Lines);
            Assert.Equal((2, ImportOutcome.Error), (line.Line, line.Outcome));
            Assert.Contains("template", line.Message, StringComparison.Ordinal);
            Assert.Empty(report.Problems);
        }
    }

    [Theory]
    [InlineData("# {{ ansible_managed }}", false)]
    [InlineData("notify \"/usr/bin/docker inspect -f '{{.State.Running}}' web\"", false)]
    [InlineData("authentication {\nauth_pass $ecret\n}", false)]
    [InlineData("$EVERY=2\nadvert_int ${EVERY}", false)]
    [InlineData("advert_int <seconds>", true)]
    [InlineData("<<<<<<< HEAD\npriority 1\n=======\npriority 2\n>>>>>>> main", true)]
    public void Only_unfinished_lines_are_refused(string line, bool refused) =>
        Assert.Equal(refused, ImportText.HasErrors(Read(("keepalived.conf", Vrrp(100, line)))));

    [Theory]
    [InlineData("cat > c.txt <<EOF\nnode a\nprimitive v IPaddr2 params ip=$VIP\nproperty stonith-enabled=false")]
    [InlineData("cat <<EOF | sudo tee /etc/ha.d/ldirectord.cf\nvirtual=${VIP}:80\n    real=192.0.2.1:80 gate")]
    [InlineData("cat >k <<'A'\nvrrp_instance A {\ninterface eth0\nvirtual_router_id 1\nA\ncat >>k <<EOF\nvirtual_ipaddress {\n$VIP\n}\n}")]
    public void A_here_document_is_a_file(string script)
    {
        var report = Read(("setup.sh", $"#!/bin/sh\nVIP=192.0.2.9\n{script}\nEOF\n"));
        Assert.Equal("192.0.2.9", report.Created().Groups[0].Resources.OfType<IpResource>().Single().Address);
        Assert.Null(Read(("setup.sh", $"#!/bin/sh\nVIP=192.0.2.9\n[ -f x ] && VIP=192.0.2.8\n{script}\nEOF\n")).Topology);
    }

    [Theory]
    [InlineData("$(awk '{print $2}' /etc/uplink)", "variable.s.sh:4:7")]
    [InlineData("`cat /etc/uplink`", "variable.s.sh:4:7")]
    [InlineData("${NIC}", "variable.s.sh:NIC")]
    public void A_here_document_asks_once_for_what_only_the_shell_knows(string value, string key)
    {
        var script = ("s.sh", $"#!/bin/sh\ncat >ha.cf <<E\nnode a b # by $USER\nbcast {value}\nE\n"
            + $"cat >haresources <<E\na IPaddr::192.0.2.9/24/{value}\nE\ncat >motd <<E\n$GREETING\nE\n");
        var report = Read(script);
        Assert.Null(report.Topology);
        Assert.Equal(key, Assert.Single(report.Questions, q => q.Required).Key);
        var topology = Answered([key + "=ens7"], script).Created();
        Assert.Equal("ens7", topology.Paths[0].Interface);
        Assert.Equal("ens7", topology.Groups[0].Resources.OfType<IpResource>().Single().Interface);
    }

    [Theory]
    [InlineData("N=$1\n?", false)]
    [InlineData("for N in b c; do\n?done\n", true)]
    [InlineData("add() {\nN=$1\n?}\nadd b\nadd c\n", true)]
    [InlineData("N=$1\n?N=$2\n?", true)]
    public void One_answer_does_not_stand_for_several_values(string commands, bool refused)
    {
        var report = Answered(["variable.s.sh:N=b"], ("s.sh", $"#!/bin/sh\ncat >ha.cf <<E\n{HaCf}E\n"
            + commands.Replace("?", "cat >>ha.cf <<E\nnode $N\nE\n", StringComparison.Ordinal)));
        Assert.Equal(refused, report.Lines.Any(l => l.Message.Contains("template", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_secret_answer_is_not_shown_in_its_line()
    {
        var report = Answered(["variable.s.sh:PASSWORD=tiger7"],
            ("s.sh", $"#!/bin/sh\ncat >keepalived.conf <<E\n{Vrrp(100, "notify_master \"/bin/tell $PASSWORD\"")}E\n"));
        Assert.Single(report.Created().Groups);
        Assert.DoesNotContain(report.Lines, l => (l.Text + l.Message).Contains("tiger7", StringComparison.Ordinal));
    }

    [Fact]
    public void The_script_that_wrote_an_imported_file_is_no_further_node()
    {
        var report = Read(("lb1/keepalived.conf", Vrrp(150)), ("setup.sh", $"#!/bin/sh\ncat >keepalived.conf <<E\n{Vrrp(1)}E\n"));
        Assert.Single(report.Created().Nodes);
        report.Differs("contains lines of a configuration");
    }

    [Theory]
    [InlineData("ha.cf", HaCf, "Add haresources")]
    [InlineData("corosync.conf", "totem {\n}\nnodelist {\nnode {\nname: a\nring0_addr: 192.0.2.1\n}\n}\n", "Add the CIB")]
    public void A_cluster_without_groups_says_so_first(string name, string text, string advice) =>
        Assert.Contains(advice, Read((name, text)).Differences[0].Message, StringComparison.Ordinal);

    [Fact]
    public void A_printed_export_is_split_at_its_headings()
    {
        var topology = Read(("lb1/keepalived.conf", Vrrp(150, "# ==> web <==")), ("lb2/keepalived.conf", Vrrp(100))).Created();
        Assert.Contains(Exporter.Keepalived(topology)[0].Unsaid, text => text.Contains("virtual_router_id", StringComparison.Ordinal));
        foreach (var files in new[] { Exporter.Keepalived(topology), Exporter.Heartbeat(topology) })
        {
            var again = Read(("all.txt", string.Concat(files.Select(f => $"# ==> {f.Name} <==\n{f.Text}")))).Created();
            Assert.Equal(["lb1", "lb2"], again.Nodes.Select(n => n.Name));
            Assert.Equal("lb1", Assert.Single(again.Groups).Preferences.MaxBy(p => p.Score)!.Node);
        }
    }
}
