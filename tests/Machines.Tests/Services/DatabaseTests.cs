using ClusterPortal.Shared.Contracts;
using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>Each fault once, on the primary.</summary>
public sealed class DatabaseTests(ITestOutputHelper output) : IDisposable
{
    private readonly GuideDatabase _database = new(output);

    [RootFact]
    public void No_fault_loses_a_row_or_mounts_the_disk_twice()
    {
        _database.Start();
        var (cluster, writer, mounts) = (_database.Cluster, _database.Writer, _database.Mounts);
        foreach (var fault in Enum.GetValues<Fault>())
        {
            cluster.Until(() => writer.Steady is not null && _database.IsInSync(), "DRBD is not in sync");
            var (from, to) = writer.Steady == "db1" ? ("db1", "db2") : ("db2", "db1");
            writer.Restart();
            mounts.Restart();
            cluster.Cause(fault, from);
            cluster.Until(() => writer.Steady == to, $"{to} has not taken over ({fault})");
            cluster.AssertOneOwner(DatabaseCluster.Vip);
            cluster.Say($"{fault}: down for {writer.LongestGap.TotalSeconds:F1} s");

            cluster.Repair(fault, from);
            cluster.WaitUntilWhole();
            Assert.Equal([from, to], mounts.Turns);
            cluster.Say($"all {_database.AssertNoRowIsLost()} acknowledged rows are there");
        }

        // DRBD has seen no split-brain. And a primary that loses its secondary goes on alone.
        cluster.Until(() => _database.IsInSync(), "DRBD is not in sync");
        var primary = writer.Answers[^1];
        cluster.Cause(Fault.PowerCut, DatabaseCluster.PeerOf(primary));
        writer.Restart();
        cluster.Until(() => writer.Steady == primary, $"{primary} does not write without its secondary");
        cluster.Say($"loss of the secondary: down for {writer.LongestGap.TotalSeconds:F1} s");
    }

    [RootFact]
    public void Disconnected_frozen_and_standalone_DRBD_are_warnings_that_end_with_their_cause()
    {
        _database.Start();
        var (cluster, writer) = (_database.Cluster, _database.Writer);
        cluster.Until(() => writer.Steady is not null && _database.IsInSync(), "DRBD is not in sync");
        var (primary, secondary) = (writer.Answers[^1], DatabaseCluster.PeerOf(writer.Answers[^1]));

        Expect(NodeWarning.ReplicaDegraded, primary,
            () => cluster.Block(secondary, GuideDatabase.ReplicationPort), () => cluster.Unblock(secondary));
        Expect(NodeWarning.ReplicaSplit, secondary,
            () => cluster.Run(secondary, "drbdadm disconnect data"), () => cluster.Run(secondary, "drbdadm connect data"));
        // A handler that fails leaves the writes suspended.
        const string Handler = "sed -i 's|\"/usr/sbin/clusterportal|\"exit 1; /usr/sbin/clusterportal|' /etc/drbd.d/data.res";
        cluster.Run(primary, Handler);
        Expect(NodeWarning.ReplicaFrozen, primary,
            () => cluster.Block(secondary, GuideDatabase.ReplicationPort), () => cluster.Unblock(secondary));
        _database.AssertNoRowIsLost();

        void Expect(string code, string node, Action cause, Action repair)
        {
            cause();
            cluster.Until(() => cluster.Warns(node, code), $"{node} does not report {code}");
            cluster.Say(string.Join('\n', cluster.Report(node)!.Warnings));
            repair();
            cluster.Until(() => _database.IsInSync() && !cluster.Warns(primary, "replica-") && !cluster.Warns(secondary, "replica-"),
                $"{code} outlives its cause");
            writer.Restart();
            cluster.Until(() => writer.Steady == primary, $"{primary} does not write after {code}");
        }
    }

    public void Dispose() => _database.Dispose();
}
