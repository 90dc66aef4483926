using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Replaces a stopped copy by a base backup. The old data stays in place until the new copy is complete.</summary>
internal sealed partial class PostgresRebuild(PostgresServer server, CancellationToken cancellation) : IDisposable
{
    private static readonly TimeSpan Short = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongestCopy = TimeSpan.FromDays(7);

    private readonly string _data = server.Files.RealFolder;
    private bool _hasBegun;

    private string Fresh => _data + ".rebuilding";

    /// <summary>Null: renaming the data directory sets all of the old data aside.</summary>
    public string? Obstacle() => MountTable.Here().Any(mount => (mount.Directory + "/").StartsWith(_data + "/", StringComparison.Ordinal))
            ? $"{_data} is or contains a mount point"
        : new DirectoryInfo(server.Files.LogFolder).LinkTarget is not null ? $"{server.Files.LogFolder} is a symbolic link"
        : Entries(Path.Combine(_data, "pg_tblspc"), "*").Length > 0 ? $"{_data} has tablespaces"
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
        var (connection, environment) = Login();
        var source = connection.Replace("replication=true", "dbname=postgres", StringComparison.Ordinal);
        var rewind = server.AsUser(server.Program("pg_rewind"), "-D", Fresh, "--source-server", source);
        Run("pg_rewind", rewind with { Environment = environment }, LongestCopy);
        // Before 16, it takes a primary without a checkpoint since its promotion to be on the old timeline, and does nothing.
        if (!File.Exists(Path.Combine(Fresh, "backup_label")))
            throw new AgentException("pg_rewind has found no fork.");
        MakeStandby();
        Checked("The replay of the rewound copy", server.Replay.CatchUp(Fresh, connection, environment, longestReplay, cancellation));
    }

    private void MakeFreshFolder()
    {
        _hasBegun = true;
        Dispose(); // what an interrupted run has left
        Run("install", new("install", "-d", "-m", "700", "-o", server.User, Fresh), Short);
        Run("chown", new("chown", server.User + ":", Fresh), Short);
    }

    private void MakeStandby()
    {
        File.Delete(new PostgresFiles(Fresh).DivergenceNote);
        // Settings and certificates in the data directory name this node, and must not become the primary's.
        if (((string[])["*.conf", "conf.d", "*.crt", "*.key"]).SelectMany(name => Entries(_data, name)).ToList() is [_, ..] settings)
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
        return aside;
    }

    public void Dispose()
    {
        if (!_hasBegun || !Directory.Exists(Fresh))
            return;
        new PostgresProcesses(new(Fresh), Fresh).End();
        Directory.Delete(Fresh, recursive: true);
    }

    /// <summary>
    /// Other users can read arguments, so the password leaves the connection string. Under the node's own name, the backup would count as
    /// a synchronous standby.
    /// </summary>
    internal static (string Connection, string? Password) ForBackup(string conninfo)
    {
        if (conninfo.Contains("sslpassword", StringComparison.Ordinal))
            throw new AgentException("Other users could read the sslpassword of primary_conninfo. Move it to a connection service file.");
        if (conninfo.StartsWith("postgres", StringComparison.Ordinal))
        {
            var inUri = UriPassword().Match(conninfo).Groups["value"];
            var uri = UriPassword().Replace(conninfo, "").TrimEnd('&', '?');
            return (uri + (uri.Contains('?', StringComparison.Ordinal) ? '&' : '?') + "application_name=clusterportal-rebuild"
                + "&replication=true&tcp_user_timeout=0", inUri.Success ? Uri.UnescapeDataString(inUri.Value) : null);
        }

        var pairs = Pair().Matches(conninfo).ToLookup(pair => pair.Groups["name"].Value == "password");
        return (string.Join(' ', pairs[false]) + " application_name=clusterportal-rebuild replication=true tcp_user_timeout=0",
            pairs[true].Select(pair => string.Concat(pair.Groups["char"].Captures)).LastOrDefault());
    }

    private static string[] Entries(string folder, string pattern) =>
        Directory.Exists(folder) ? Directory.GetFileSystemEntries(folder, pattern) : [];

    private string Connect(string program, TimeSpan longest, params IEnumerable<string> arguments)
    {
        var (connection, environment) = Login();
        var call = server.AsUser([server.Program(program), "-w", "-d", connection, .. arguments]);
        return Run(program, call with { Environment = environment }, longest);
    }

    private (string Connection, Dictionary<string, string> Environment) Login()
    {
        if (!Directory.Exists(server.Settings))
        {
            throw new AgentException($"Nothing was changed: {server.Settings} is missing, and with it this node's settings. Put the "
                + "directory back, or run initdb and add the settings of the guide. Then run rebuild again.");
        }

        var (connection, password) = ForBackup(Checked("postgres -C primary_conninfo", server.Setting("primary_conninfo")));
        var environment = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["PGCONNECT_TIMEOUT"] = "10",
            ["PGDATABASE"] = "replication", // under this name a standby finds its password in .pgpass
        };
        if (password is not null)
            environment["PGPASSWORD"] = password;
        return (connection, environment);
    }

    private string Run(string name, ProgramCall call, TimeSpan longest) => Checked(name, ProgramRun.Run(call, longest, cancellation));

    private string Checked(string name, ProgramEnd end) => end.Ok ? end.Output.Trim()
        : throw new AgentException($"{name} failed: {end.Failure}\n{_data} is unchanged. Fix the cause, and run the command again.");

    [GeneratedRegex(@"(?<name>\w+)\s*=\s*(?:'(?:\\(?<char>.)|(?<char>[^'\\]))*'|(?:\\(?<char>.)|(?<char>[^\s\\]))*)",
        RegexOptions.None, 1_000)]
    private static partial Regex Pair();

    [GeneratedRegex(@"(?<=://[^:/@]*):(?<value>[^@/]*)(?=@)|(?<=[?&])password=(?<value>[^&]*)&?", RegexOptions.None, 1_000)]
    private static partial Regex UriPassword();
}
