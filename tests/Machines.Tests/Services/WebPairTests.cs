using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>docs/guides/web-nfs.md: a VIP, an NFS document root and Apache, without fencing.</summary>
public sealed class WebPairTests(ITestOutputHelper output) : IDisposable
{
    private readonly GuideCluster _cluster = new("web-nfs", output);

    [RootFact]
    public void Every_fault_fails_over_and_back()
    {
        _cluster.Start();
        using var client = WebServers.Client(_cluster);
        foreach (var fault in Enum.GetValues<Fault>())
        {
            _cluster.Until(() => client.Steady == "web1", "web1 does not serve");
            client.Restart();
            _cluster.Cause(fault, "web1");
            _cluster.Until(() => client.Steady == "web2", $"web2 has not taken over ({fault})");
            Assert.Equal(["web1", "web2"], client.Turns);
            _cluster.AssertOneOwner(WebServers.Vip);
            _cluster.Say($"{fault}: down for {client.LongestGap.TotalSeconds:F1} s");

            client.Restart();
            _cluster.Repair(fault, "web1");
            _cluster.Until(() => client.Steady == "web1", $"web1 has not got the group back ({fault})");
            _cluster.WaitUntilWhole();
            _cluster.AssertOneOwner(WebServers.Vip);
            Assert.Null(_cluster.Try("web2", "systemctl is-active apache2 || grep /var/www/html /proc/mounts"));
            _cluster.Say($"failback: down for {client.LongestGap.TotalSeconds:F1} s");
        }
    }

    [RootFact]
    public void A_node_that_loses_the_NFS_server_gives_the_group_up()
    {
        _cluster.Start();
        using var client = WebServers.Client(_cluster);
        _cluster.Until(() => client.Steady == "web1", "web1 does not serve");
        client.Restart();
        _cluster.Run("nfs", "ip rule add to 192.0.2.11 ipproto tcp sport 2049 blackhole");
        _cluster.Until(() => client.Steady == "web2", "web2 has not taken over");
        _cluster.AssertOneOwner(WebServers.Vip);
        _cluster.Say($"down for {client.LongestGap.TotalSeconds:F1} s");
    }

    [RootFact]
    public void A_copy_on_the_standby_is_reported_and_a_slow_restart_by_hand_is_no_failure()
    {
        _cluster.Start();
        _cluster.Run("web1", """
            mkdir -p /etc/systemd/system/apache2.service.d
            cd /etc/systemd/system/apache2.service.d
            printf '[Service]\nExecStopPost=/bin/sh -c "test ! -e /run/slow || sleep 35"\n' >slow.conf
            systemctl daemon-reload
            """);
        using var client = WebServers.Client(_cluster);
        _cluster.Until(() => client.Steady == "web1", "web1 does not serve");
        client.Restart();

        _cluster.Run("web2", "systemctl start apache2");
        _cluster.Until(() => _cluster.Warns("web2", NodeWarning.UnorderedCopy), "the copy is not reported");
        _cluster.Run("web2", "systemctl stop apache2");
        _cluster.Until(() => !_cluster.Warns("web2", NodeWarning.UnorderedCopy), "the warning outlives the copy");

        _cluster.Run("web1", "touch /run/slow; systemctl restart apache2; rm /run/slow");
        _cluster.Until(() => client.Steady is not null, "nobody serves after the restart");
        Assert.Equal(["web1"], client.Turns);
        Assert.Null(_cluster.Try("web1", "journalctl -u clusterportal-agent | grep -e resource-failed -e group-stopping"));
    }

    public void Dispose() => _cluster.Dispose();
}
