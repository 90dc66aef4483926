using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Where a server under the pgsqlms OCF agent is, and how its programs run, by that agent's parameters and defaults.</summary>
internal sealed class PostgresServer(OcfResource clone)
{
    public static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);

    public PostgresFiles Files => new(Parameter("datadir", Settings));

    public PostgresProcesses Processes => new(Files, Settings);

    public PostgresReader Reader => new(this, Port);

    public PostgresHealth Health => new(this);

    public PostgresReplay Replay => new(this);

    public PostgresArchiver Archiver => new(this);

    public string User => Parameter("system_user", "postgres");

    public string Settings => Path.TrimEndingDirectorySeparator(Parameter("pgdata", "/var/lib/pgsql/data"));

    public string StartOptions => Parameter("start_opts", "");

    public ulong Port => CopyState.Number(Parameter("pgport", "5432"));

    public PostgresControlData ReadControlData()
    {
        var end = ProgramRun.Run(new("env", "LC_ALL=C", Program("pg_controldata"), Files.Folder), QueryTimeout);
        return new(end.Output.Split('\n'));
    }

    public ControlFile ReadControlFile() => ReadControlData().Describe(Files);

    public bool NoteDivergence(Divergence divergence)
    {
        var change = divergence == Divergence.None ? AsUser("rm", "-f", Files.DivergenceNote)
            : AsUser("tee", Files.DivergenceNote) with { Input = divergence.ToString() };
        return ProgramRun.Run(change, QueryTimeout).Ok && ProgramRun.Run(new("sync", Files.Folder), QueryTimeout).Ok;
    }

    /// <summary>PostgreSQL leaves files with this prefix out of its backups. No timeout could end a write that hangs.</summary>
    public bool TestDisk(CancellationToken cancellation)
    {
        const string script = """for file; do dd if=/dev/zero of="$file" bs=512 count=1 conv=fsync && rm "$file" || exit; done""";
        const string name = "/pgsql_tmp.clusterportal";
        var call = AsUser("sh", "-c", script, "sh", Files.Folder + name, Files.LogFolder + name);
        return ProgramRun.Run(call, Timeout.InfiniteTimeSpan, cancellation).Ok;
    }

    /// <summary>
    /// The cluster's comparison replaces that of pgsqlms, which underrates a standby that has restarted. The score is the one that its
    /// next monitor gives a primary.
    /// </summary>
    public IEnumerable<AttributeValue> Endorse(string node) =>
    [
        new(new(AttributeScope.Transient, node, "cancel_switchover-" + clone.Name), Value: null),
        new(new(AttributeScope.Transient, node, "recover_master-" + clone.Name), "1", IsPrivate: true),
        new(CopyAttributes.ScoreKey(clone.Name, node), "1001"),
    ];

    /// <inheritdoc cref="IDiskDatabase.SetSynchronousStandbys"/>
    public string? SetSynchronousStandbys(IReadOnlyList<string> nodes)
    {
        var names = string.Join(", ", nodes.Select(node => '"' + node.Replace("\"", "\"\"", StringComparison.Ordinal) + '"'));
        var value = nodes.Count == 0 ? "" : $"ANY 1 ({names})".Replace("'", "''", StringComparison.Ordinal);
        var end = RunAlsoWhenFull(Port, $"alter system set synchronous_standby_names = '{value}'; select pg_reload_conf();");
        return end.Ok ? null : ProgramEnd.Excerpt(end.Errors);
    }

    /// <summary>
    /// With archiving, a second promotion within one segment renames that segment, and a standby that is away then needs a full copy.
    /// pg_rewind before 16 learns of the new timeline only from a checkpoint, which goes on if its client is ended.
    /// </summary>
    public bool FinishPromotion() =>
        RunAlsoWhenFull(Port, "select pg_switch_wal() where current_setting('archive_mode') <> 'off';\ncheckpoint;").Ok;

    /// <summary>
    /// Commits that wait for a standby soon use up a primary's connections, but WAL senders have a limit of their own. A standby in that
    /// state stays unread, which keeps it from a promotion that pgsqlms would fail.
    /// </summary>
    public ProgramEnd RunAlsoWhenFull(ulong port, string query)
    {
        const int psqlCouldNotConnect = 2;
        var end = RunQuery(port, query, QueryTimeout);
        if (end.ExitCode != psqlCouldNotConnect || File.Exists(Path.Combine(Files.Folder, "standby.signal")))
            return end;
        return RunQuery(port, query, QueryTimeout, login: "replication=database");
    }

    /// <summary>The shell splits start_opts, as it does for pgsqlms.</summary>
    public ProgramEnd Setting(string name) => ProgramRun.Run(
        AsUser("sh", "-c", "exec \"$@\" " + StartOptions, "sh", Program("postgres"), "-C", name, "-D", Settings),
        QueryTimeout);

    public string Program(string name) => Path.Combine(Parameter("bindir", "/usr/bin"), name);

    /// <summary>Not through runuser, which logs a PAM session each time.</summary>
    public ProgramCall AsUser(params IEnumerable<string> command) =>
        new(["sh", "-c", "unset HOME; exec setpriv --reuid \"$0\" --regid \"$(id -g \"$0\")\" --init-groups \"$@\"", User, .. command]);

    /// <param name="login">More words of the connection string.</param>
    public ProgramEnd RunQuery(ulong port, string query, TimeSpan longest, string login = "")
    {
        var connection = "dbname=postgres application_name=clusterportal " + login;
        var call = AsUser([Program("psql"), "-qXAtw", "-v", "ON_ERROR_STOP=1", .. Address(port), connection]);
        return ProgramRun.Run(call with { Input = query }, longest);
    }

    public string[] Address(ulong port)
    {
        var host = Parameter("pghost", "");
        if (host is "")
            host = FindSocketFolder();
        return ["-h", host, "-p", port.ToString(CultureInfo.InvariantCulture)];
    }

    /// <summary>
    /// The default of pghost is /tmp in pgsqlms, and another in Debian's package of it. A running server names its socket's folder in the
    /// fifth line of its lock file. Trying /tmp instead could reach a socket of any user.
    /// </summary>
    private string FindSocketFolder()
    {
        var lockFile = PromotableCopies.Read(Path.Combine(Files.Folder, "postmaster.pid"));
        var folder = lockFile?.Split('\n').ElementAtOrDefault(4);
        return Path.IsPathRooted(folder) ? folder : "/var/run/postgresql";
    }

    private string Parameter(string name, string usual) =>
        clone.Parameters.GetValueOrDefault(name) is { Length: > 0 } given ? given : usual;
}
