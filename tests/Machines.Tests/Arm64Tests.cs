using static ClusterPortal.Machines.Tests.PackagedPair;

namespace ClusterPortal.Machines.Tests;

/// <summary>An emulated arm64 machine replaces lvs-master, and directs traffic in a cluster of x86-64 nodes.</summary>
public sealed class Arm64Tests : IDisposable
{
    private const string Agent = "clusterportal-agent";

    private readonly PackagedPair _pair = new();

    [RootFact]
    public void The_arm64_agent_enrols_over_HTTPS_checks_servers_and_balances_with_IPVS()
    {
        var lab = _pair.Lab;
        _pair.WaitForOwner(Master);
        lab.PowerOff(Master);
        _pair.WaitForOwner(Backup);
        new MachineLab(lab.Name, 4, ("MACHINES_KERNEL", "arm64")).PowerOn(Master);
        lab.WaitForBoot(Master);
        Assert.Equal("aarch64", lab.Run(Master, "uname -m"));

        var command = lab.Run(Web2, "clusterportal create node-command lvs-master --secret-file again >/dev/null; cat again").Split(' ');
        var token = command[Array.LastIndexOf(command, "echo") + 1];
        lab.Copy(Master, "/root", Package($"{Agent}-?.?.?-linux-arm64.tar.gz"));
        lab.Run(Master, $"""
            ip address add 192.168.2.250/24 brd + dev eth0; ip address add 192.168.1.250/24 brd + dev eth1
            tar -xzf *.tar.gz; cp usr/sbin/{Agent} /usr/sbin
            {Agent} enroll --portal https://10.77.2.4:5443 --node lvs-master --token {token} \
              --fingerprint {command[Array.IndexOf(command, "--fingerprint") + 1]}
            setsid {Agent} run </dev/null >/dev/console 2>&1 &
            """);

        // Nothing listens on the new machine itself, which its own health check has to find out.
        _pair.WaitForOwner(Master);
        _pair.WaitForAnswersFrom("lvs-backup", "web1", "web2");
        lab.Run(Web1, "systemctl stop www");
        _pair.WaitForAnswersFrom("lvs-backup", "web2");
        lab.Run(Master, $"{Agent} restart");
        _pair.WaitForAnswersFrom("lvs-backup", "web2");
        Assert.Contains("192.168.2.253:80", lab.Run(Master, "ipvsadm -Ln"), StringComparison.Ordinal);
        lab.Until(() => lab.Try(Master, $"{Agent} status | grep '(connected)'") is not null, "the agent does not reach the portal");
        Assert.DoesNotContain("no-netdev-gate", lab.Run(Master, $"{Agent} status"), StringComparison.Ordinal);

        lab.Run(Master, $"{Agent} standby");
        _pair.WaitForOwner(Backup);
    }

    public void Dispose() => _pair.Dispose();
}
