using System.Diagnostics;
using System.Text.RegularExpressions;
using static ClusterPortal.Machines.Tests.PackagedPair;

namespace ClusterPortal.Machines.Tests;

/// <summary>From bare Debian to a cluster that balances traffic, with the packages and the dashboard's command alone.</summary>
public sealed class PackageTests : IDisposable
{
    private const string Unit = "clusterportal-agent";

    private static readonly string[] All = ["lvs-master", "lvs-backup", "web1", "web2"];

    private readonly PackagedPair _pair = new();

    private MachineLab Lab => _pair.Lab;

    [RootFact]
    [Trait("Suite", "soak")]
    public void The_pair_balances_traffic_through_an_upgrade_a_reboot_and_a_power_cut()
    {
        _pair.WaitForOwner(Master);
        _pair.WaitForAnswersFrom(All);
        The_printed_link_signs_in();
        An_upgrade_keeps_the_VIP_and_a_connection();

        Lab.Try(Master, "systemctl reboot");
        _pair.WaitForOwner(Backup);
        _pair.WaitForOwner(Master);
        _pair.WaitForAnswersFrom(All);

        _pair.Demo("kill", "lvs-master");
        _pair.WaitForOwner(Backup);
        _pair.WaitForAnswersFrom("lvs-backup", "web1", "web2");
    }

    [RootFact]
    public void Removal_leaves_nothing_and_bad_input_installs_nothing()
    {
        _pair.WaitForOwner(Master);
        _pair.WaitForAnswersFrom(All);
        Lab.Run(Master, $"dpkg --purge {Unit}");
        _pair.WaitForOwner(Backup);
        Assert.Equal("", Leftovers(Master));

        var command = Lab.Run(Web2, "clusterportal create node-command lvs-master --secret-file again >/dev/null; cat again");
        Refused(Replace(command, "sha256//[^ ']+", "sha256//" + new string('A', 43) + "="), "public key does not match");
        Refused(Lab.Run(Web2, "cat web1.command"), "used already");
        Refused(command, "--replace");

        command = command.Replace("node.sh --portal", "node.sh --replace --portal", StringComparison.Ordinal);
        Lab.Run(Master, command);
        _pair.WaitForOwner(Master);
        _pair.WaitForAnswersFrom(All);
        var agent = Lab.Run(Master, $"systemctl show -p MainPID {Unit}");
        Assert.Contains("already enrolled", Lab.Run(Master, command), StringComparison.Ordinal);
        Assert.Equal(agent, Lab.Run(Master, $"systemctl show -p MainPID {Unit}"));
    }

    public void Dispose() => _pair.Dispose();

    private static string Replace(string text, string pattern, string by) =>
        Regex.Replace(text, pattern, by, RegexOptions.None, TimeSpan.FromSeconds(10));

    private void Refused(string command, string cause)
    {
        Assert.Contains(cause, Lab.Run(Master, $"if {command} 2>&1; then exit 1; fi"), StringComparison.Ordinal);
        Assert.Equal("", Leftovers(Master));
    }

    private string Leftovers(int guest) => Lab.Run(guest, $"""
        ip -o address | grep {Vip} || true
        ipvsadm -Sn; nft list tables; tc filter show dev eth0 ingress
        grep -Hvx 0 /proc/sys/net/ipv4/conf/*/arp_ignore /proc/sys/net/ipv4/conf/*/arp_announce /proc/sys/net/ipv4/ip_forward || true
        find /etc /usr/sbin /usr/lib/systemd /var/lib -name '*clusterportal*'
        """);

    private void The_printed_link_signs_in()
    {
        var link = _pair.Output.Split('\n').Single(line => line.StartsWith("Sign in", StringComparison.Ordinal)).Split(' ')[^1];
        var start = new ProcessStartInfo("curl", ["-sSfk", "-m", "120", link]) { UseShellExecute = false, RedirectStandardOutput = true };
        using var curl = Process.Start(start)!;
        Assert.Contains("<form", curl.StandardOutput.ReadToEnd(), StringComparison.Ordinal);
    }

    private void An_upgrade_keeps_the_VIP_and_a_connection()
    {
        Lab.Run(Master, "systemd-run --quiet --unit addresses -p StandardOutput=file:/run/addresses ip monitor address");
        var finish = _pair.HoldConnection();
        Lab.Copy(Master, "/root", Package($"{Unit}_*_amd64.deb"));
        Lab.Run(Master, $"dpkg -i {Unit}_*.deb 2>&1 | tee /dev/stderr | grep 'were kept'; sync");
        Lab.WaitForPackagedAgent(Master);
        Assert.Contains("test Page", finish(), StringComparison.Ordinal);
        Assert.DoesNotContain("Deleted", Lab.Run(Master, "cat /run/addresses"), StringComparison.Ordinal);
    }
}
