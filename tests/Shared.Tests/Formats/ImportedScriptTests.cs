using static ClusterPortal.Shared.Tests.Formats.Imports;

namespace ClusterPortal.Shared.Tests.Formats;

/// <summary>Scripts that the cluster goes on running, and that may need the predecessor.</summary>
public class ImportedScriptTests
{
    [Fact]
    public void The_port_that_is_taken_for_the_service_is_named() =>
        Read(Tracking("/usr/bin/curl -f http://127.0.0.1:8404/stats")).Differs("by port 8404");

    [Theory]
    [InlineData("ps aux | grep [k]eepalived", "looks for keepalived")]
    [InlineData("pgrep -f 'keepalive[d]'", "looks for keepalived")]
    [InlineData("ps ax | grep [k]eepalived | cut -c1-7 | xargs kill", "stops or restarts")]
    public void Brackets_do_not_hide_keepalived(string command, string expected)
    {
        Read(Tracking(command)).Differs(expected);
        Read(Tracking("/opt/check.sh"), ("check.sh", $"#!/bin/sh\n{command}")).Differs(expected);
    }

    [Theory]
    [InlineData("[ $(cl_status rscstatus) = all ]", "cl_status")]
    [InlineData("pidof app || /usr/share/heartbeat/hb_standby", "hb_standby")]
    [InlineData("ssh lb2 'hb_takeover all'", "hb_takeover")]
    [InlineData("/etc/init.d/heartbeat stop", "heartbeat stop")]
    [InlineData("systemctl stop pacemaker", "systemctl stop pacemaker")]
    [InlineData("crm_resource -r app -W", "crm_resource")]
    [InlineData("true # as after hb_standby", null)]
    [InlineData(". /usr/lib/heartbeat/shellfuncs >/var/log/hb_standby.log", null)]
    public void A_resource_script_that_calls_the_predecessor_is_a_difference(string command, string? call)
    {
        (string, string)[] managers = [("haresources", "lb1 192.0.2.9 app"), ("crm.txt", "primitive app lsb:app")];
        foreach (var resources in managers)
        {
            var report = Read(("ha.cf", HaCf), resources, ("app", $"#!/bin/sh\n{command}"), ("unused", "#!/bin/sh\nhb_standby"));
            Assert.NotNull(report.Topology);
            Assert.Equal(call is null ? "" : $"app:2 {call}", string.Concat(report.Differences
                .Where(d => d.Message.Contains("old cluster manager")).Select(d => $"{d.Places[0]} {d.Message.Split('"')[1]}")));
        }
    }

    private static (string, string) Tracking(string command) =>
        ("keepalived.conf", $"vrrp_script check {{\nscript \"{command}\"\n}}\n" + Vrrp(100, "track_script {\ncheck\n}"));
}
