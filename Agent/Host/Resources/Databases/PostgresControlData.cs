using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>What pg_controldata has printed, in English. Without a readable control file, every field is empty.</summary>
internal sealed class PostgresControlData(string[] lines)
{
    public const string RunningPrimary = "in production";
    public const string RunningStandby = "in archive recovery";
    public const string StoppedPrimary = "shut down";
    public const string StoppedStandby = "shut down in recovery";

    public string State => Field("Database cluster state");

    public bool WasShutDown => State is StoppedPrimary or StoppedStandby;

    public bool LogsEveryPage => Field("wal_log_hints setting") == "on" || Field("Data page checksum version") is not ("" or "0");

    /// <summary>On a standby, this is its primary's value.</summary>
    public ulong Limit(string name) => CopyState.Number(Field(name + " setting"));

    public ControlFile Describe(PostgresFiles files)
    {
        var afterCheckpoint = PostgresFiles.Offset(Field("Latest checkpoint location")) + 1;
        var offset = Math.Max(afterCheckpoint, PostgresFiles.Offset(Field("Minimum recovery ending location")));
        var database = Field("Database system identifier");
        // A new base backup is "in production" too.
        var crashedAsPrimary = State == RunningPrimary && !File.Exists(Path.Combine(files.Folder, "backup_label"));
        if (database is "" || files.Describe(database, offset, segmentBytes: 0) is not { } reading)
            return new(Reading: null, WasShutDown, crashedAsPrimary);
        return new(reading with { HasArchive = true, OldestLog = 0 }, WasShutDown, crashedAsPrimary);
    }

    private string Field(string name)
    {
        var line = Array.Find(lines, one => one.StartsWith(name + ":", StringComparison.Ordinal));
        return line is null ? "" : line[(name.Length + 1)..].Trim();
    }
}
