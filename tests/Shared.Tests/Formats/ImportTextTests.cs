using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>What an administrator reads after an import.</summary>
public class ImportTextTests
{
    private const string Listing = "node 1: n1\nnode 2: n2\nproperty stonith-enabled=false\n"
        + "primitive vip IPaddr2 params ip=192.0.2.100 cidr_netmask=24\nprimitive web systemd:nginx\n";

    private const string BrokenCase = "#!/bin/sh\ncase $1 in\nstart)\nCOMMAND\nstop)\ntrue\nesac\n";

    [Fact]
    public void The_report_begins_with_the_groups_and_then_a_lost_failover()
    {
        var lines = ImportText.Summary(Pair("/bin/systemctl stop keepalived")).ToList();

        Assert.Equal("Group WEB: 192.0.2.100/24; owner lb2, standby lb1; checks: web.", lines[0]);
        Assert.Equal("What will behave differently:", lines[1]);
        Assert.Contains("no longer moves the VIPs", lines[2], StringComparison.Ordinal);
        Assert.Single(lines, line => line.Contains("no longer moves", StringComparison.Ordinal));
        Assert.DoesNotContain(lines, line => line.Contains("host name", StringComparison.Ordinal));
    }

    [Fact]
    public void A_line_that_keepalived_skips_too_is_one_warning_and_no_difference()
    {
        var report = Pair("/bin/true", "nat_mask 255.255.255.0");

        Assert.DoesNotContain(report.Differences, difference => difference.Message.Contains("nat_mask", StringComparison.Ordinal));
        Assert.Single(ImportText.Summary(report), line => line.Contains("nat_mask", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "runs on one of n1, n2")]
    [InlineData("location l vip 50: n2", "owner n2, standby n1")]
    [InlineData("location l vip -inf: n1", "owner n2, no standby")]
    [InlineData("rsc_defaults is-managed=false", "not managed")]
    [InlineData("colocation c inf: vip web", "runs with web on one of n1, n2")]
    [InlineData("location l vip 50: n2\ncolocation c -inf: vip web", "runs apart from web on one of n2, n1")]
    public void An_owner_is_named_only_if_the_files_choose_one(string rule, string placement) =>
        Assert.Contains($"Group vip: 192.0.2.100/24; {placement}; no check of a service.",
            ImportText.Summary(Read(("crm.txt", Listing + rule))));

    [Theory]
    [InlineData("crm(live)configure# colocation together \\\n   > inf: web vip\ncrm(live)configure# order first \\\n   > inf: vip web")]
    [InlineData("crm(live)configure# colocation together inf: web vip")]
    [InlineData("crm(live/n1)configure# colocation together inf: web vip\ncrm(live/n1)configure# order first inf: vip web")]
    public void A_crm_session_that_is_not_read_is_an_error_that_says_what_to_bring(string session)
    {
        var report = Read(("pasted", $"{Listing}[root@n1 ~]# crm configure\n{session}\ncrm(live)configure# commit\n"));

        var error = Assert.Single(report.Lines, line => line.Outcome is ImportOutcome.Error);
        Assert.Equal(7, error.Line);
        Assert.Contains("cibadmin -Q", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/opt/check.sh -umonitor -pS3CRET", true)]
    [InlineData("/usr/bin/mysqladmin -p'S3CRET' ping", true)]
    [InlineData("/opt/check_tcp -p80", false)]
    [InlineData("/opt/check.sh -u monitor -p 3306", false)]
    public void A_password_that_viewers_could_read_is_pointed_out(string command, bool warns)
    {
        var report = Pair(command);

        Assert.Equal(warns, report.Differences.Any(difference => difference.Message.Contains("Every viewer", StringComparison.Ordinal)));
        Assert.All(report.Lines, line => Assert.DoesNotContain("S3CRET", line.Text + line.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("ipvsadm -A -t 192.0.2.100:80", ImportOutcome.Error)]
    [InlineData("echo 1 >/proc/sys/net/ipv4/conf/all/arp_ignore", ImportOutcome.Warning)]
    public void A_case_without_its_semicolons_says_so_and_stops_only_a_directors_script(string command, ImportOutcome outcome)
    {
        var report = Read(("keepalived.conf", Vrrp(100)), ("lvs.sh", BrokenCase.Replace("COMMAND", command, StringComparison.Ordinal)));

        var line = Assert.Single(report.Lines, line => line.Message.Contains(";;", StringComparison.Ordinal));
        Assert.Equal((5, outcome), (line.Line, line.Outcome));
    }

    [Fact]
    public void A_weighted_check_on_one_node_is_shown_as_such_and_can_make_it_the_owner()
    {
        var tracking = "vrrp_script web {\nscript /bin/true\nweight 20\n}\n" + Vrrp(100, "track_script {\nweb\n}");
        var report = Read(("lb1/keepalived.conf", tracking), ("lb2/keepalived.conf", Vrrp(110)));

        Assert.Equal("Group WEB: 192.0.2.100/24; owner lb1, standby lb2; checks: web (only on lb1).", ImportText.Summary(report).First());
    }

    [Theory]
    [InlineData("Dear colleague, here is our cluster.")]
    [InlineData("root@a:~# crm status\nCluster Summary:\n  * Stack: corosync\nNode List:\n  * Online: [ a b ]")]
    [InlineData("[root@a ~]# pcs status\nCluster name: x\nNode List:\n  * vip (ocf::heartbeat:IPaddr2): Started a")]
    public void Other_text_gets_only_an_error_that_says_what_to_bring(string text)
    {
        var report = Read(("pasted", text));

        Assert.Empty(ImportText.Summary(report));
        Assert.Contains("cibadmin -Q", Assert.Single(report.Lines).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--More--(31%)", "the rest is missing")]
    [InlineData("keepalived.conf lines 1-9/40 22%", "the rest is missing")]
    [InlineData("me@lb2:~$ cat keepalived.conf\ncat: keepalived.conf: Permission denied", "as root")]
    public void A_paste_that_lacks_a_part_is_an_error(string end, string remedy)
    {
        var report = Read(("pasted", Vrrp(100) + end));

        var error = Assert.Single(report.Lines, line => line.Outcome is ImportOutcome.Error);
        Assert.Contains(remedy, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_denied_command_that_was_repeated_with_sudo_is_no_error()
    {
        var session = "me@lb1:~$ cat keepalived.conf\ncat: keepalived.conf: Permission denied\nme@lb1:~$ sudo cat keepalived.conf\n";

        Assert.Single(Read(("pasted", session + Vrrp(100))).Created().Groups);
    }

    private static ImportReport Pair(string command, string more = "")
    {
        var script = $"vrrp_script web {{\nscript \"{command}\"\n}}\n";
        var tracked = $"track_script {{\nweb\n}}\n{more}";
        return Read(("lb1/keepalived.conf", script + Vrrp(100, tracked)), ("lb2/keepalived.conf", script + Vrrp(110, tracked)));
    }
}
