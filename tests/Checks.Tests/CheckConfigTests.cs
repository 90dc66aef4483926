using System.Globalization;
using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Host.Cli;
using ClusterPortal.Agent.Host.Platform.Errors;

namespace ClusterPortal.Checks.Tests;

/// <summary>clusterportal-agent check-config, as its user sees it.</summary>
public sealed class CheckConfigTests
{
    [Theory]
    [InlineData("lvs-dr-pair/ha.cf")]
    [InlineData("lvs-dr-pair/haresources")]
    [InlineData("lvs-dr-pair/hosts")]
    [InlineData("lvs-dr-pair/ldirectord.cf")]
    [InlineData("lvs-nat/ipvsadm.rules")]
    [InlineData("keepalived-pair/keepalived-lvs1.conf")]
    [InlineData("pacemaker-kvm-ocfs2/crm.txt")]
    [InlineData("pacemaker-kvm-ocfs2/corosync.conf")]
    [InlineData("lvs-dr-pair/ha.cf", "lvs-dr-pair/haresources", "lvs-dr-pair/hosts", "lvs-dr-pair/ldirectord.cf")]
    public void A_sound_file_passes_alone_and_beside_others(params string[] files)
    {
        var (code, said) = Check([.. files.Select(f => Path.Combine(Here(), "..", "Shared.Tests", "Fixtures", f))]);
        Assert.True(code == ExitCodes.Ok, said);
        Assert.EndsWith(" 0 errors\n", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ha.cf", "keepalive 1\n  warntme 10\n", "2:3: error: warntme is not an ha.cf directive")]
    [InlineData("authkeys", "auth 1\n1 rot13 x\n", "2:3: error: The method of a key")]
    [InlineData("haresources", "a IPaddr::10.0.0.300\n", "1:3: error: ")]
    [InlineData("hosts", "10.0.0.300 a\n", "1:1: error: ")]
    [InlineData("ldirectord.cf", "virtual=10.0.0.1:80\n\tscheduler=best\n", "2:12: error: There is no scheduler best")]
    [InlineData("ipvsadm.rules", "-A -t 10.0.0.1:80 -s best\n", "1:22: error: ")]
    [InlineData("keepalived.conf", "vrrp_instance V {\n  interface a/b\n}\n", "2:13: error: ")]
    [InlineData("corosync.conf", "totem {\n  token: soon\n}\n", "2:10: error: token is a number")]
    [InlineData("crm.txt", "node a\nprimtive x IPaddr2\n", "2:1: error: ")]
    public void A_mistake_is_named_with_file_line_and_column(string name, string text, string expected)
    {
        var folder = Directory.CreateTempSubdirectory("cpct-").FullName;
        try
        {
            var path = Path.Combine(folder, name);
            File.WriteAllText(path, text);
            File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            var (code, said) = Check([path]);
            Assert.Equal(ExitCodes.ConfigErrors, code);
            Assert.Contains($"{path}:{expected}", said, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    [Fact]
    public void A_folder_is_read_with_answers_and_the_report_starts_with_the_groups_and_the_differences()
    {
        using var output = new StringWriter(CultureInfo.InvariantCulture);
        string[] folder = [Path.Combine(Here(), "..", "Shared.Tests", "Fixtures", "lvs-nat")];
        Assert.Equal(ExitCodes.Ok, CheckConfigCommand.Check(folder, output, ["name.director=lb1"]));
        Assert.Matches(@"^(Group .*; owner lb1, no standby; .*\n)+What will behave differently:", output.ToString());
        Assert.DoesNotContain("--answer name.director", output.ToString(), StringComparison.Ordinal);
        Assert.Contains("--answer name.director", Check(folder).Said, StringComparison.Ordinal);
    }

    [Fact]
    public void A_warning_about_a_skipped_line_is_printed_once()
    {
        var path = Path.GetTempFileName();
        File.WriteAllText(path, "vrrp_instance V {\ninterface eth0\nvirtual_router_id 5\nnat_mask 1\nvirtual_ipaddress {\n10.0.0.1\n}\n}");
        var lines = Check([path]).Said.Split('\n');
        File.Delete(path);

        var warning = Assert.Single(lines, line => line.Contains("nat_mask", StringComparison.Ordinal));
        Assert.StartsWith($"{path}:4:1: warning:", warning, StringComparison.Ordinal);
    }

    private static (int Code, string Said) Check(string[] paths)
    {
        using var output = new StringWriter(CultureInfo.InvariantCulture) { NewLine = "\n" };
        return (CheckConfigCommand.Check(paths, output), output.ToString());
    }

    private static string Here([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
