using System.Text;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Shared.Tests.CutOver;

/// <summary>The lines of a log are separated by bars. The instance web has the VIP 10.0.0.50 on eth0.</summary>
public sealed class VrrpHealthTests
{
    private const string Start = "Starting VRRP child process, pid=7|";
    private const string Weighted = "track_script {\ncheck weight 20\n}";
    private const string Plain = "track_script {\ncheck\n}";
    private const string Tracked = "track_file {\nfile\n}";
    private const string InFault = "keepalived has web in the state FAULT";
    private const string Fails = "keepalived's script check fails";
    private const string NoResult = "unknown: the journal has no result of keepalived's script check";
    private const string NoState = "unknown: the journal has no state of keepalived's instance web";

    [Theory]
    [InlineData(Weighted, "(web) Entering BACKUP STATE (init)|VRRP_Script(check) succeeded", null)]
    [InlineData(Weighted, "VRRP_Script(check) succeeded|VRRP_Script(check) failed (exited with status 1)", Fails)]
    [InlineData(Weighted, "VRRP_Script(check) timed_out", Fails)]
    [InlineData(Weighted, "VRRP_Script(check) failed (due to signal 9)|VRRP_Script(check) succeeded", null)]
    [InlineData(Weighted, "Script `check` now returning 1", Fails)]
    [InlineData(Weighted, "VRRP_Script(check) succeeded|Script `check` now returning 1", null)]
    [InlineData(Weighted, "Disabling track script check due to insecure", null)]
    [InlineData(Weighted, "Reloading|VRRP_Script(check) considered unsuccessful on reload", Fails)]
    [InlineData("", "VRRP_Script(check) failed|Reloading", null)]
    [InlineData("", "Reloading|VRRP_Script(check) considered unsuccessful on reload|Warning - script check is not used", null)]
    [InlineData(Weighted, "VRRP_Script(check) failed|Reloading ...", Fails)]
    [InlineData("track_script {\ncheck weight 20 reverse\n}", "VRRP_Script(check) failed", null)]
    [InlineData(Tracked, "(web) Entering FAULT STATE", InFault)]
    [InlineData(Tracked, "(web): entering FAULT state (interface eth0 down)", InFault)]
    [InlineData(Tracked, "(web) entering FAULT state (no IPv4 address for interface)", InFault)]
    [InlineData(Tracked, "(web) Entering FAULT STATE|(other) Entering BACKUP STATE", InFault)]
    [InlineData(Tracked, "(web) Entering FAULT STATE|Reloading", InFault)]
    [InlineData(Tracked, "(web) Entering FAULT STATE|Reloading|(web) Entering BACKUP STATE (init)", null)]
    [InlineData(Tracked, "(removed) Entering FAULT STATE|Reloading", null)]
    [InlineData(Plain, "VRRP_Instance(web) Now in FAULT state", InFault)]
    [InlineData(Plain, "VRRP_Instance(web) Entering FAULT STATE|VRRP_Instance(web): Entering BACKUP STATE", null)]
    [InlineData(Weighted, "VRRP_Instance(web) Entering BACKUP STATE|VRRP_Script(check) succeeded", null)]
    [InlineData(Weighted, "VRRP_Instance(web) Entering BACKUP STATE|VRRP_Script(check) timed out", Fails)]
    [InlineData(Weighted, "VRRP_Instance(web) Entering BACKUP STATE", NoResult)]
    public void A_log_from_the_start_tells_all_faults_in_the_words_of_versions_1_and_2(string lines, string log, string? fault) =>
        Assert.Equal(fault, FaultOf(Health(lines, Start + log)));

    [Theory]
    [InlineData("VRRP_Script(check) succeeded", true)]
    [InlineData("VRRP_Script(check) succeeded|VRRP_Script(check) timed_out", false)]
    [InlineData("VRRP_Script(other) succeeded", null)]
    public void Each_tracked_script_has_its_last_result(string log, bool? succeeds) =>
        Assert.Equal([new ScriptResult("web", "check", succeeds)], Health(Weighted, Start + log).Scripts);

    [Theory]
    [InlineData("", "", null)]
    [InlineData("track_interface {\neth1\n}", "", NoState)]
    [InlineData(Tracked, "", NoState)]
    [InlineData(Tracked, "Starting VRRP child process, pid=70", NoState)]
    [InlineData(Tracked, "(web) Entering BACKUP STATE", null)]
    [InlineData(Tracked, "Reloading", null)]
    [InlineData(Plain, "", NoResult)]
    [InlineData(Plain, "(web) Entering BACKUP STATE", null)]
    [InlineData(Weighted, "(web) Entering BACKUP STATE", NoResult)]
    [InlineData(Weighted, "VRRP_Script(check) succeeded", null)]
    [InlineData(Weighted + "\npriority 255", "", null)]
    public void Silence_in_a_rotated_log_is_good_only_where_nothing_can_fail_unseen(string lines, string log, string? fault) =>
        Assert.Equal(fault, FaultOf(Health(lines, log)));

    [Fact]
    public void An_instance_that_has_its_VIP_is_not_in_FAULT() => Assert.Null(FaultOf(Health(Plain, "", address: "10.0.0.50")));

    [Fact]
    public void A_sync_group_lends_its_scripts_to_its_instances_and_is_master_with_them()
    {
        const string group = "vrrp_sync_group VG {\ngroup {\nweb\n}\n" + Plain + "\n}\n";

        Assert.Equal(NoResult, FaultOf(Health("", "", group)));
        Assert.Equal(["web", "VG"], Health("", "(web) Entering MASTER STATE", group).Masters);
        Assert.Empty(Health("", "(web) Entering MASTER STATE|(web) Entering BACKUP STATE", group).Masters);
    }

    private static string? FaultOf(VrrpHealth health) =>
        health.Fault() is { } fault ? (fault.IsUnknown ? "unknown: " : "") + fault.Reason.ToString() : null;

    private static VrrpHealth Health(string lines, string log, string more = "", string address = "10.0.0.1")
    {
        var text = "vrrp_script check {\nscript /bin/true\n}\n"
            + $"vrrp_instance web {{\ninterface eth0\nvirtual_ipaddress {{\n10.0.0.50/24\n}}\n{lines}\n}}\n{more}";
        var blocks = VrrpSettings.Blocks([new("/etc/keepalived/keepalived.conf", Encoding.UTF8.GetBytes(text))], "a", ["a"]);
        var told = new VrrpLog();
        foreach (var line in log.Split('|'))
            told.Take(line, process: 7);
        HashSet<string> links = ["eth0"];
        return new(told, TrackedInstance.In(blocks), new(new HashSet<string> { address }, links, links));
    }
}
