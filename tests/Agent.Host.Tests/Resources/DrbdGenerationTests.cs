using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Resources.Replication;
using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>Whether a disk has the data that a replica record names. The UUIDs are as drbdsetup printed them with DRBD 8.4.11.</summary>
public sealed class DrbdGenerationTests
{
    private const string Recorded = "6EA024A476F7CBBD:0000000000000000:332A20BEC8278B07:332920BEC8278B07:1:1:1:1:0:0:0\n";

    private static readonly ReplicaRecord Record = new("data", 3, 7, "db1", ["db1"])
    {
        Data = new ReplicaData(DrbdGenerations.Parse([Recorded])!.Current, Since: 1_798_440_000, Lost: false),
    };

    [Theory]
    // The secondary; the primary after it went on alone; the same after a resynchronisation.
    [InlineData("6EA024A476F7CBBC:0000000000000000:332A20BEC8278B06:332920BEC8278B07:1:1:0:1:0:0:0", DataMatch.Held)]
    [InlineData("B636F98F0F0BF2EA:6EA024A476F7CBBD:332A20BEC8278B07:332920BEC8278B07:1:1:0:0:0:1:0", DataMatch.Held)]
    [InlineData("B636F98F0F0BF2EA:0000000000000000:6EA124A476F7CBBD:6EA024A476F7CBBD:1:1:0:1:0:0:0", DataMatch.Held)]
    // A snapshot; a new disk.
    [InlineData("332920BEC8278B06:0000000000000000:0000000000000000:0000000000000000:1:0:0:0:0:0:0", DataMatch.Missing)]
    [InlineData("0000000000000004:0000000000000000:0000000000000000:0000000000000000:0:0:0:0:0:0:0", DataMatch.Missing)]
    [InlineData("0: Failure: (127) Device minor not allocated", DataMatch.Unknown)]
    [InlineData("6EA024A476F7CBBC:0000000000000000", DataMatch.Unknown)]
    [InlineData("", DataMatch.Unknown)]
    public void A_disk_holds_the_data_that_it_has_or_descends_from(string answer, DataMatch match) => Assert.Equal(
        match, Record.Match(new ReplicaState(DiskState.UpToDate, Primary: false) { Lineage = DrbdGenerations.Parse([answer]) }));

    [Theory]
    [InlineData("cs:WFConnection ro:Secondary/Unknown ds:Inconsistent/DUnknown C r----s", DataMatch.Missing, 0)]
    [InlineData("cs:SyncTarget ro:Secondary/Secondary ds:Inconsistent/UpToDate C r-----", DataMatch.Missing, 0)]
    [InlineData("cs:StandAlone ro:Secondary/Unknown ds:Outdated/DUnknown   r-----", DataMatch.Unknown, 1)]
    public void The_UUIDs_of_an_inconsistent_disk_are_not_read(string line, DataMatch match, int volumes)
    {
        var drbd = DrbdStatus.FromProc($" 0: {line}\n", ["0"])!;
        Assert.Equal((match, volumes), (Record.Match(drbd.State), drbd.Volumes.Count));
    }

    [Fact]
    public void The_warning_says_since_when_writes_are_missing()
    {
        var disk = new Core.Configuration.ReplicatedDisk("data", new() { Name = "disk", Type = "drbd" }, "disks", ["db1", "db2"], []);
        Assert.Null(ReplicaProblems.Loss(disk, Record));
        var warning = ReplicaProblems.Loss(disk, Record with { Data = Record.Data! with { Lost = true } });
        Assert.StartsWith("replica-lost", warning, StringComparison.Ordinal);
        Assert.Contains("since 2026-12-28 06:40:00Z", warning, StringComparison.Ordinal);
        Assert.Contains("drbd-accept-copy disks", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void Records_are_stored_with_their_data_and_without()
    {
        using var folder = new TemporaryFolder();
        ReplicaRecord[] records = [Record, Record with { Disk = "older", Data = null }];
        StateDirectory.Open(folder.Path).WriteCore(new CoreState(7, 1) { Replicas = records });
        Assert.Equal(records, StateDirectory.Open(folder.Path).ReadCore()!.Replicas!);
    }
}
