using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>A PostgreSQL server under the pgsqlms OCF agent, reached with that agent's parameters and defaults.</summary>
internal sealed partial class PostgresServer(OcfResource clone)
{
    private const int PageBytes = 8_192;

    /// <summary>A standby has no received position until it has replayed its own log and asks for more.</summary>
    private const string Query = """
        select system_identifier, pg_is_in_recovery(),
          case when pg_is_in_recovery() then pg_last_wal_receive_lsn() else pg_current_wal_flush_lsn() end, pg_last_wal_replay_lsn(),
          exists (select from pg_stat_wal_receiver where status = 'streaming'), current_setting('restore_command') <> '',
          case when names = '' then '' when current_setting('synchronous_commit') in ('off', 'local') then '0'
            else coalesce(substring(names from '([0-9]+)[[:space:]]*[(]'), '1') end,
          pg_size_bytes(current_setting('wal_segment_size')), case when pg_is_in_recovery() then pg_is_wal_replay_paused() end,
          current_setting('recovery_min_apply_delay') <> '0'
        from pg_control_system(), current_setting('synchronous_standby_names') names;
        select state = 'streaming', sync_state, replay_lsn, application_name from pg_stat_replication limit 40;
        """;

    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);

    /// <summary>A standby needs each of these at least as high as its primary. The second name is that of pg_controldata.</summary>
    private static readonly (string Name, string Recorded)[] SharedLimits =
    [
        ("max_connections", "max_connections"), ("max_worker_processes", "max_worker_processes"), ("max_wal_senders", "max_wal_senders"),
        ("max_prepared_transactions", "max_prepared_xacts"), ("max_locks_per_transaction", "max_locks_per_xact"),
    ];

    public PostgresFiles Files => new(Parameter("datadir", Settings));

    public PostgresProcesses Processes => new(Files, Settings);

    public string User => Parameter("system_user", "postgres");

    public string Settings => Path.TrimEndingDirectorySeparator(Parameter("pgdata", "/var/lib/pgsql/data"));

    public bool LogsEveryPage
    {
        get
        {
            var control = ControlData();
            return control("wal_log_hints setting") == "on" || control("Data page checksum version") is not (null or "0");
        }
    }

    private ulong Port => CopyState.Number(Parameter("pgport", "5432"));

    public CopyReading? Read() => Read(Port, out _);

    /// <inheritdoc cref="IDatabase.Ask"/>
    public ServerAnswer Ask(TimeSpan longest)
    {
        var query = RunQuery(Port, "select pg_is_in_recovery() from pg_control_system()", longest);
        if (query.Ok)
        {
            var role = query.Output.Trim() == "t" ? ServerCondition.Standby : ServerCondition.Primary;
            return new(role, new PostgresLog(this).SettingsError());
        }

        if (query.ExitCode is null)
            return new(ServerCondition.Silent);
        // In every language, a server that has lost its data names one of its files.
        if (DataFile().IsMatch(query.Errors))
            return new(ServerCondition.Failed);
        var ping = ProgramRun.Run(AsUser([Program("pg_isready"), "-t", "0", "-d", "postgres", .. Address(Port)]), QueryTimeout);
        return (ping.ExitCode, ControlData()("Database cluster state")) switch
        {
            (0, "in production") => new(ServerCondition.Primary, query.Said),
            (0, "in archive recovery") => new(ServerCondition.Standby, query.Said),
            (0 or 1 or null, _) => new(ServerCondition.Silent),
            _ => new(ServerCondition.Failed),
        };
    }

    public bool NoteDivergence(Divergence divergence)
    {
        var change = divergence == Divergence.None ? AsUser("rm", "-f", Files.DivergenceNote)
            : AsUser("tee", Files.DivergenceNote) with { Input = divergence.ToString() };
        return ProgramRun.Run(change, QueryTimeout).Ok && ProgramRun.Run(new("sync", Files.Folder), QueryTimeout).Ok;
    }

    public bool WaitsOnlyForArchiver() => Processes.LeftForArchiving().Count > 0 && ReadControlFile().WasShutDown;

    public bool AbandonArchiving()
    {
        if (!WaitsOnlyForArchiver())
            return false;
        Processes.EndArchiving();
        return true;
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

    public ControlFile ReadControlFile()
    {
        var field = ControlData();
        var offset = Math.Max(PostgresFiles.Offset(field("Latest checkpoint location")) + 1,
            PostgresFiles.Offset(field("Minimum recovery ending location")));
        var reading = field("Database system identifier") is { } database ? Files.Describe(database, offset, segmentBytes: 0) : null;
        var state = field("Database cluster state");
        // A new base backup is "in production" too.
        return new(reading is null ? null : reading with { HasArchive = true, OldestLog = 0 },
            state is "shut down" or "shut down in recovery",
            state == "in production" && !File.Exists(Path.Combine(Files.Folder, "backup_label")));
    }

    /// <summary>
    /// Finds the end of a stopped copy's log by replaying it, as a standby that neither clients nor a primary can reach. That also
    /// recovers from a crash.
    /// </summary>
    public DataInspection Inspect(TimeSpan longest)
    {
        // Its last record is that checkpoint, and pgsqlms knows the first primary by this state.
        if (ControlData()("Database cluster state") == "shut down" && ReadControlFile().Reading is { } clean)
            return new(clean);
        var (until, port) = (LeaseClock.Now + longest, Port ^ 0x8000);
        var options = string.Create(CultureInfo.InvariantCulture, $"{Parameter("start_opts", "")} -p {port} -c listen_addresses= ")
            + "-c primary_conninfo=host=/nonexistent -c restore_command= -c archive_command=";
        var end = ProgramRun.Run(AsUser("touch", Path.Combine(Files.Folder, "standby.signal")), QueryTimeout);
        if (end.Ok)
            end = ProgramRun.Run(Control(Settings, "start", "-o", options) with { LeavesDaemon = true }, longest);
        CopyReading? reading = null;
        while (end.Ok && (reading = Read(port, out var isDelayed)) is null or { IsRecovering: true, WriteObstacle: null } && !isDelayed
            && LeaseClock.Now < until && !Processes.AreGone)
            Thread.Sleep(100);
        if (end.Ok && reading is { WriteObstacle: null } && until - LeaseClock.Now is { Ticks: > 0 } left
            && (end = ProgramRun.Run(Control(Settings, "stop", "-m", "fast"), left)).Ok)
            return new(reading with { HasArchive = Setting("restore_command").Output.Trim() is not "" });
        var words = PostgresLog.FatalIn(end.Output + end.Errors);
        if (new PostgresLog(this).LastWords() is { Length: > 0 } logged)
            words = logged;
        Processes.End();
        if (reading?.WriteObstacle is { } obstacle)
            return new(Reading: null, $"it cannot replay its log: {obstacle}");
        if (words is not "")
            return new(Reading: null, $"it cannot replay its log: {words}");
        if (end.Ok || end.Trouble is not null)
            return new(Reading: null, $"it has not replayed its log within {longest.TotalSeconds:0} s");
        return new(Reading: null, $"it cannot replay its log: {ProgramEnd.Excerpt(end.Output.Length > 0 ? end.Output : end.Errors)}");
    }

    /// <summary>
    /// Runs rewound data as a standby that no client can reach, until it is consistent. That needs WAL from the primary, which
    /// <see cref="Inspect"/> does not fetch.
    /// </summary>
    public ProgramEnd CatchUp(
        string folder, string connection, Dictionary<string, string> environment, TimeSpan longest, CancellationToken cancellation)
    {
        string[] settings =
        [
            "config_file=" + Setting("config_file").Output.Trim(), "hba_file=" + Setting("hba_file").Output.Trim(),
            "data_directory=" + folder, "primary_conninfo=" + connection, "port=" + (Port ^ 0x8000).ToString(CultureInfo.InvariantCulture),
            "listen_addresses=", "archive_command=", "primary_slot_name=", "hot_standby=on",
        ];
        var quoted = settings.Select(setting => " -c '" + setting.Replace("'", @"'\''", StringComparison.Ordinal) + "'");
        var call = Control(folder, "start", "-o", Parameter("start_opts", "") + string.Concat(quoted));
        var start = ProgramRun.Run(call with { Environment = environment, LeavesDaemon = true }, longest, cancellation);
        return start.Ok ? ProgramRun.Run(Control(folder, "stop", "-m", "fast"), longest, cancellation) : start;
    }

    /// <summary>The shell splits start_opts, as it does for pgsqlms.</summary>
    public ProgramEnd Setting(string name) => ProgramRun.Run(
        AsUser("sh", "-c", "exec \"$@\" " + Parameter("start_opts", ""), "sh", Program("postgres"), "-C", name, "-D", Settings),
        QueryTimeout);

    public string Program(string name) => Path.Combine(Parameter("bindir", "/usr/bin"), name);

    /// <summary>Not through runuser, which logs a PAM session each time.</summary>
    public ProgramCall AsUser(params IEnumerable<string> command) =>
        new(["sh", "-c", "unset HOME; exec setpriv --reuid \"$0\" --regid \"$(id -g \"$0\")\" --init-groups \"$@\"", User, .. command]);

    private ProgramCall Control(string folder, params IEnumerable<string> arguments) =>
        AsUser([Program("pg_ctl"), "-D", folder, "-s", "-w", "-t", "86400", .. arguments]);

    private Func<string, string?> ControlData()
    {
        var lines = ProgramRun.Run(new("env", "LC_ALL=C", Program("pg_controldata"), Files.Folder), QueryTimeout).Output.Split('\n');
        return name => Array.Find(lines, line => line.StartsWith(name + ":", StringComparison.Ordinal))?[(name.Length + 1)..].Trim();
    }

    private string[] Address(ulong port) =>
        ["-h", Parameter("pghost", "/var/run/postgresql"), "-p", port.ToString(CultureInfo.InvariantCulture)];

    private ProgramEnd RunQuery(ulong port, string query, TimeSpan longest)
    {
        var call = AsUser(
            [Program("psql"), "-qXAtw", "-v", "ON_ERROR_STOP=1", .. Address(port), "dbname=postgres application_name=clusterportal"]);
        return ProgramRun.Run(call with { Input = query }, longest);
    }

    /// <summary>A standby stores its primary's limits in the control file, and pauses if its own are lower. A promotion ends it.</summary>
    private Sentence? LowLimit(ulong port)
    {
        var recorded = ControlData();
        var query = string.Concat(SharedLimits.Select(limit => $"show {limit.Name};"));
        var values = RunQuery(port, query, QueryTimeout).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        foreach (var (limit, own) in SharedLimits.Zip(values))
        {
            var needed = CopyState.Number(recorded(limit.Recorded + " setting") ?? "");
            if (CopyState.Number(own) < needed)
                return $"{limit.Name} is {own} here and {needed} on the primary. Raise it here, then run standby and online";
        }

        return null;
    }

    private CopyReading? Read(ulong port, out bool isDelayed)
    {
        var end = RunQuery(port, Query, QueryTimeout);
        var rows = Array.ConvertAll(end.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), row => row.Split('|'));
        isDelayed = rows is [[.., "t"], ..];
        if (!end.Ok || rows.FirstOrDefault()
            is not [var database, var standby, var last, var replay, var streams, var archive, var needs, var size, var paused, _])
            return null;
        var (offset, applied) = (PostgresFiles.Offset(last), PostgresFiles.Offset(replay));
        var followers = rows[1..].Where(row => row.Length == 4).ToList();
        return Files.Describe(database, Math.Max(offset, applied), CopyState.Number(size)) is not { } reading ? null : reading with
        {
            // A primary flushes whole pages, or up to the end of a record.
            Applied = standby == "t" || offset % PageBytes == 0 ? applied : offset,
            IsPrimary = standby == "f",
            IsRecovering = last is "",
            IsStreaming = streams == "t",
            IsReplayPaused = paused == "t",
            WriteObstacle = paused == "t" ? LowLimit(port) : null,
            HasArchive = archive == "t",
            IsSynchronous = needs != "",
            NeededStandbys = (int)CopyState.Number(needs),
            ReadyStandbys = followers.Count(row => row is ["t", "sync" or "quorum", ..]),
            Followers = followers.ConvertAll(row => new Follower(
                row[3], row[0] == "t" ? PostgresFiles.Offset(row[2]) : null, needs is "" || row is not ["t", "async", not "", _])),
        };
    }

    private string Parameter(string name, string usual) =>
        clone.Parameters.GetValueOrDefault(name) is { Length: > 0 } given ? given : usual;

    [GeneratedRegex(@"\b(?:global|base)/(?:[0-9]|pg_)", RegexOptions.None, 1_000)]
    private static partial Regex DataFile();
}
