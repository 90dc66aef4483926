using ClusterPortal.Agent.Host.Tests.Fencing;
using ClusterPortal.Agent.Host.Tests.Programs;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Tests.Namespaces;

[Trait("Suite", "extended")]
public sealed class StorageFencingTests
{
    /// <summary>The service notes which keys the disk has whenever it starts or stops.</summary>
    [RootFact]
    public void A_hung_node_loses_the_disk_before_the_takeover_and_regains_it_only_after_its_stop()
    {
        using var folder = new TemporaryFolder();
        using var cluster = new VipCluster();
        var disk = new ReservedDisk(folder);
        var script = folder.Script("service", $$"""
            host=$(cut -c17 /sys/class/net/eth0/address)
            case $1 in start) touch $0.$host;; stop) rm $0.$host 2>/dev/null || exit 0;; *) test -e $0.$host && exit 0; exit 3;; esac
            echo $host $1 $(ls {{disk.KeyFolder}}) >> $0.log
            """);
        var service =
            new CommandResource { Name = "db", Start = [script, "start"], Stop = [script, "stop"], Monitor = [script, "status"] };
        var group = new Group
        {
            Name = "db",
            Preferences = [new NodePreference("a", 100), new NodePreference("b", 50)],
            PreferredOnly = true,
            Resources = [service],
        };
        cluster.Start([group], topology => topology with
        {
            Timing = new Timing { KeepaliveMs = 500, WarntimeMs = 2_000, DeadtimeMs = 3_000, InitdeadMs = 30_000 },
            FenceDevices = [disk.Device],
        });
        string[] Log() => File.Exists(script + ".log") ? File.ReadAllLines(script + ".log") : [];
        Wait.Until(() => Log() is [.., ['1', ' ', 's', 't', 'a', ..]] && disk.Keys == "a1 b2", cluster.Logs);
        Assert.Contains("a1", Log()[^1], StringComparison.Ordinal);
        Wait.Until(() => cluster.Report(1).Groups[0].State is GroupState.Started, cluster.Logs);
        var before = Log().Length;

        Tool.Signal(cluster[1], "STOP");
        Wait.Until(() => Log().Length > before, cluster.Logs);
        Tool.Signal(cluster[1], "CONT");
        Wait.Until(() => Log().Length >= before + 4, cluster.Logs);
        Assert.Equal(["2 start b2", "1 stop b2", "1 start a1 b2"],
            Log()[before..].Where(line => !line.Contains("2 stop", StringComparison.Ordinal)));
        Wait.Until(() => cluster.Events(1, EventKind.NodeUnfenced).Count >= 2, cluster.Logs);
        Assert.Equal(2, cluster.Events(1, EventKind.NodeUnfenced).Count);
    }
}
