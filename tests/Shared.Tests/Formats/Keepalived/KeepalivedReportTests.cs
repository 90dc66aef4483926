using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats.Keepalived;

public class KeepalivedReportTests
{
    [Theory]
    [InlineData("pidof mariadbd >/dev/null || systemctl stop keepalived", true)]
    [InlineData("/etc/init.d/keepalived stop", true)]
    [InlineData("pkill -9 keepalived", true)]
    [InlineData("kill $(cat /run/keepalived.pid)", true)]
    [InlineData("pgrep keepalived | xargs kill", true)]
    [InlineData("killall -0 nginx || killall keepalived", true)]
    [InlineData("killall -0 keepalived", false)]
    [InlineData("systemctl restart nginx >> /var/log/keepalived.log", false)]
    public void A_script_that_stops_keepalived_is_a_difference(string command, bool warned)
    {
        var report = Read(("keepalived.conf", Tracking(150, "0")), ("check.sh", $"#!/bin/sh\n{command}\n"));
        Assert.Equal(warned, report.Differences.Any(d => d.Message.Contains("stops or restarts", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("2", true)]
    [InlineData("-50", true)]
    [InlineData("-51", false)]
    [InlineData("51 reverse", false)]
    [InlineData("0", false)]
    public void Weights_that_cannot_move_a_group_are_a_difference(string weight, bool warned)
    {
        var report = Read(("lb1/keepalived.conf", Tracking(150, weight)), ("lb2/keepalived.conf", Tracking(100, weight)));
        Assert.Equal(warned, report.Differences.Any(d => d.Message.Contains("too small", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("ops@example.org", "smtp_alert", 1)]
    [InlineData("ops@example.org", "smtp_alert off", 0)]
    [InlineData("ops@example.org", "", 0)]
    [InlineData("sysadmin@firewall.loc", "smtp_alert", 0)]
    public void Only_those_who_got_mail_get_alerts(string address, string setting, int count) => Assert.Equal(count,
        Read(("keepalived.conf", $"global_defs {{\nnotification_email {{\n{address}\n}}\n}}\n{Vrrp(100, setting)}"))
            .Created().Alerts.Mail.Count);

    [Theory]
    [InlineData("LVS_DIRECTOR_0")]
    [InlineData("192.0.2.")]
    [InlineData("nginx")]
    public void A_node_is_named_after_its_directory(string id) => Assert.Equal(["lb1", "lb2"],
        Read([.. Enumerable.Range(1, 2).Select(i => ($"site/lb{i}/keepalived.conf", $"global_defs {{\nrouter_id {id}{i}\n}}\n{Vrrp(9)}"))])
            .Created().Nodes.Select(node => node.Name));

    [Fact]
    public void More_VIPs_than_the_filter_holds_are_a_warning()
    {
        var vips = string.Concat(Enumerable.Range(0, 16_384).Select(i => $"10.0.{i / 256}.{i % 256}\n"));
        Assert.Contains(Read(("keepalived.conf", Vrrp(100, $"virtual_ipaddress_excluded {{\n{vips}}}"))).Problems,
            problem => problem.Code == "too-many-vips");
    }

    private static string Tracking(int priority, string weight) =>
        $"vrrp_script alive {{\nscript /etc/keepalived/check.sh\nweight {weight}\n}}\n{Vrrp(priority, "track_script {\nalive\n}")}";
}
