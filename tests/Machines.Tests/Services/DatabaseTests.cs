using Xunit.Abstractions;

namespace ClusterPortal.Machines.Tests.Services;

/// <summary>Each fault once, on the primary.</summary>
public sealed class DatabaseTests(ITestOutputHelper output) : IDisposable
{
    private readonly DatabaseCluster _database = new(output);

    [RootFact]
    public void No_fault_loses_a_row_or_mounts_the_disk_twice()
    {
        _database.Start();
        var (cluster, writer, mounts) = (_database.Cluster, _database.Writer, _database.Mounts);
        foreach (var fault in Enum.GetValues<Fault>())
        {
            cluster.Lab.Until(() => writer.Steady is not null && _database.IsInSync(), "DRBD is not in sync");
            var (from, to) = writer.Steady == "db1" ? ("db1", "db2") : ("db2", "db1");
            writer.Restart();
            mounts.Restart();
            cluster.Cause(fault, from);
            if (fault == Fault.Partition)
                cluster.Plug(from, "eth1", plugged: false);
            cluster.Lab.Until(() => writer.Steady == to, $"{to} has not taken over ({fault})");
            cluster.AssertOneOwner(DatabaseCluster.Vip);
            cluster.Say($"{fault}: down for {writer.LongestGap.TotalSeconds:F1} s");

            cluster.Repair(fault, from);
            cluster.WaitUntilWhole();
            Assert.Equal([from, to], mounts.Turns);
            cluster.Say($"all {_database.AssertNoRowIsLost()} acknowledged rows are there");
        }

        // DRBD has seen no split-brain. And a primary that loses its secondary goes on alone.
        cluster.Lab.Until(() => _database.IsInSync(), "DRBD is not in sync");
        var primary = writer.Answers[^1];
        cluster.Cause(Fault.PowerCut, DatabaseCluster.PeerOf(primary));
        writer.Restart();
        cluster.Lab.Until(() => writer.Steady == primary, $"{primary} does not write without its secondary");
        cluster.Say($"loss of the secondary: down for {writer.LongestGap.TotalSeconds:F1} s");
    }

    public void Dispose() => _database.Dispose();
}
