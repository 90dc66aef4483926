using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Makes new data for a stopped copy in a folder beside its data directory, and then swaps the two.</summary>
internal sealed class PostgresRebuild(PostgresServer server, CancellationToken cancellation) : IDisposable
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongestCopy = TimeSpan.FromDays(7);

    private readonly string _data = server.Files.RealFolder;
    private bool _hasBegun;

    private string Fresh => _data + ".rebuilding";

    private bool HasLinkedLog => new DirectoryInfo(server.Files.LogFolder).LinkTarget is not null;

    /// <value>Settings and certificates in the data directory name this node, and must not become the primary's.</value>
    private List<string> OwnSettings => [.. ((string[])["*.conf", "conf.d", "*.crt", "*.key"]).SelectMany(name => Entries(_data, name))];

    /// <summary>Null: renaming the data directory sets all of the old data aside.</summary>
    public string? Obstacle() => MountObstacle()
        ?? (HasLinkedLog ? $"{server.Files.LogFolder} is a symbolic link" : null)
        ?? (Entries(Path.Combine(_data, "pg_tblspc"), "*").Length > 0 ? $"{_data} has tablespaces" : null);

    /// <summary>Null: the data directory can be renamed.</summary>
    public string? MountObstacle() =>
        MountTable.Here().Any(mount => (mount.Directory + "/").StartsWith(_data + "/", StringComparison.Ordinal))
            ? $"{_data} is or contains a mount point"
            : null;

    /// <summary>The primary that this node's primary_conninfo leads to.</summary>
    public CopyReading ReadPrimary() =>
        Connect("psql", Short, "-qXAt", "-c", "IDENTIFY_SYSTEM").Split('|') is [var database, var timeline, var lsn, ..]
            ? new(database, new(timeline, PostgresFiles.Offset(lsn)))
            : throw new AgentException("The primary does not tell its position. Nothing was changed.");

    public void Copy()
    {
        MakeFreshFolder();
        Connect("pg_basebackup", LongestCopy, "-D", Fresh, "--checkpoint", "fast");
        MakeStandby();
    }

    /// <summary>
    /// pg_rewind tells histories apart by their timelines, so the copy's must be an ancestor of the primary's. It also needs a
    /// clean shutdown, and a log that names every changed page.
    /// </summary>
    public bool MayRewindTo(CopyReading primary) => server.Files.Divergence == Divergence.Overrun && server.ReadControlData().LogsEveryPage
        && server.ReadControlFile() is { WasShutDown: true, Reading: { } own } && own.Database == primary.Database
        && CopyState.Number(own.Position.History) < CopyState.Number(primary.Position.History);

    /// <summary>Rewinds a local duplicate, because a failed pg_rewind ruins its target. Only the differences cross the network.</summary>
    public void Rewind(TimeSpan longestReplay)
    {
        MakeFreshFolder();
        Run("cp", server.AsUser("cp", "-a", "--reflink=auto", "-T", _data, Fresh), LongestCopy);
        RewindFresh(longestReplay);
    }

    /// <summary>Meets every obstacle that can be foreseen, such as a missing right or missing WAL, and changes nothing.</summary>
    public void TryRewind() => RunRewind(_data, "--dry-run");

    /// <summary>
    /// Rewinds the data itself, under another name, so that no server ever starts on a half-rewound copy. Meanwhile the data directory
    /// has only this node's settings, and the links that would keep a full copy from replacing it.
    /// </summary>
    public void RewindInPlace(TimeSpan longestReplay)
    {
        var kept = server.Files.KeptSettings;
        RemoveLeftOvers();
        Remove(kept);
        MakeFolder(kept);
        string[] links = HasLinkedLog ? ["pg_tblspc", "pg_wal"] : ["pg_tblspc"];
        Run("cp", server.AsUser(["cp", "-a", "-t", kept, .. OwnSettings, .. links.Select(name => Path.Combine(_data, name))]), Short);
        Run("sync", new("sync", "-f", kept), LongestCopy);
        Directory.Move(_data, Fresh);
        RestoreSettings();
        RewindFresh(longestReplay);
    }

    /// <summary>Of a half-rewound copy.</summary>
    public void RestoreSettings()
    {
        Run("cp", new("cp", "-a", "-T", server.Files.KeptSettings, _data), Short);
        Run("sync", new("sync", "-f", _data), LongestCopy);
    }

    private void RewindFresh(TimeSpan longestReplay)
    {
        RunRewind(Fresh);
        MakeStandby();
        var (connection, environment) = PostgresLogin.Of(server);
        Checked("The replay of the rewound copy", server.Replay.CatchUp(Fresh, connection, environment, longestReplay, cancellation));
    }

    private void RunRewind(string folder, params IEnumerable<string> options)
    {
        var (connection, environment) = PostgresLogin.Of(server);
        var source = connection.Replace("replication=true", "dbname=postgres", StringComparison.Ordinal);
        var rewind = server.AsUser([server.Program("pg_rewind"), "-D", folder, "--source-server", source, .. options]);
        environment["LC_ALL"] = "C";
        var end = ProgramRun.Run(rewind with { Environment = environment }, LongestCopy, cancellation);
        Checked("pg_rewind", end);
        // Before 16, it takes a primary without a checkpoint since its promotion to be on the old timeline, and does nothing.
        if (!(end.Output + end.Errors).Contains("rewinding from last common checkpoint", StringComparison.Ordinal))
            throw new AgentException("pg_rewind has found no fork.");
    }

    private void MakeFreshFolder()
    {
        RemoveLeftOvers();
        MakeFolder(Fresh);
    }

    private void RemoveLeftOvers()
    {
        _hasBegun = true;
        Dispose();
    }

    private void MakeFolder(string folder)
    {
        Run("install", new("install", "-d", "-m", "700", "-o", server.User, folder), Short);
        Run("chown", new("chown", server.User + ":", folder), Short);
    }

    private void MakeStandby()
    {
        File.Delete(new PostgresFiles(Fresh).DivergenceNote);
        if (OwnSettings is [_, ..] settings)
            Run("cp", server.AsUser(["cp", "-a", "-t", Fresh, .. settings]), Short);
        Run("touch", server.AsUser("touch", Path.Combine(Fresh, "standby.signal")), Short);
    }

    /// <returns>Where the old data is now; null: there was none.</returns>
    public string? Swap(DateTimeOffset now)
    {
        var aside = Directory.Exists(_data) ? _data + now.ToString("'.old-'yyyyMMdd-HHmmss", CultureInfo.InvariantCulture) : null;
        if (aside is not null)
            Directory.Move(_data, aside);
        Directory.Move(Fresh, _data);
        ProgramRun.Run(new("sync", "-f", _data), Short, CancellationToken.None);
        Remove(server.Files.KeptSettings);
        return aside;
    }

    public void Dispose()
    {
        if (!_hasBegun || !Directory.Exists(Fresh))
            return;
        // Programs outlive an agent that was killed, and would go on writing under this name.
        new PostgresProcesses(new(Fresh), Fresh) { Programs = ["postgres", "postmaster", "pg_rewind", "pg_basebackup"] }.End();
        Remove(Fresh);
    }

    private static void Remove(string folder)
    {
        if (Directory.Exists(folder))
            Directory.Delete(folder, recursive: true);
    }

    private static string[] Entries(string folder, string pattern) =>
        Directory.Exists(folder) ? Directory.GetFileSystemEntries(folder, pattern) : [];

    private string Connect(string program, TimeSpan longest, params IEnumerable<string> arguments)
    {
        var (connection, environment) = PostgresLogin.Of(server);
        var call = server.AsUser([server.Program(program), .. arguments, "-w", "-d", connection]);
        return Run(program, call with { Environment = environment }, longest);
    }

    private string Run(string name, ProgramCall call, TimeSpan longest) => Checked(name, ProgramRun.Run(call, longest, cancellation));

    private string Checked(string name, ProgramEnd end) => end.Ok ? end.Output.Trim()
        : throw new AgentException($"{name} failed: {end.Failure}\n{_data} is unchanged. Fix the cause, and run the command again.");
}
