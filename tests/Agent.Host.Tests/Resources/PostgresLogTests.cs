using ClusterPortal.Agent.Host.Resources.Databases;

namespace ClusterPortal.Agent.Host.Tests.Resources;

/// <summary>The files are those of a primary that was promoted twice within the segment 1C, at 0/1C0000A0 and at 0/1C0057C8.</summary>
public sealed class PostgresLogTests : IDisposable
{
    private const ulong SegmentBytes = 16 << 20;

    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("postgres-log");

    [Theory]
    [InlineData("0000000A000000000000001C", "0/1C0000A0", "0/1B000000")]
    [InlineData("0000000A000000000000001C.partial", "0/1C0000A0", "0/1C0000A0")]
    [InlineData("0000000A000000000000001C.partial", "0/1C000000", "0/1B000000")]
    public void The_log_that_a_standby_can_get_begins_after_a_fork_whose_segment_is_partial(string segment, string fork, string oldest)
    {
        var log = _data.CreateSubdirectory("pg_wal").FullName;
        foreach (var name in new[] { "00000009000000000000001B", segment, "0000000B000000000000001C" })
            File.WriteAllText(Path.Combine(log, name), "");
        File.WriteAllText(Path.Combine(log, "0000000B.history"), $"9\t{fork}\tno recovery target\n\n10\t0/1C0057C8\tno recovery target\n");

        var reading = new PostgresFiles(_data.FullName).Describe("db", PostgresFiles.Offset("0/1C100000"), SegmentBytes)!;

        Assert.Equal(oldest, PostgresFiles.Lsn(reading.OldestLog));
    }

    public void Dispose() => _data.Delete(recursive: true);
}
