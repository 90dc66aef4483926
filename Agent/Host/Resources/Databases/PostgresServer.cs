using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>A PostgreSQL server under the pgsqlms OCF agent, reached with that agent's parameters and defaults.</summary>
internal sealed class PostgresServer(OcfResource clone)
{
    private const int PageBytes = 8_192;

    /// <summary>A standby has no received position until it has replayed its own log and asks for more.</summary>
    private const string Query = """
        select system_identifier, pg_is_in_recovery(),
          case when pg_is_in_recovery() then pg_last_wal_receive_lsn() else pg_current_wal_flush_lsn() end, pg_last_wal_replay_lsn(),
          exists (select from pg_stat_wal_receiver where status = 'streaming'), current_setting('restore_command') <> '',
          case when names = '' then '' when current_setting('synchronous_commit') in ('off', 'local') then '0'
            else coalesce(substring(names from '([0-9]+)[[:space:]]*[(]'), '1') end,
          pg_size_bytes(current_setting('wal_segment_size')), current_setting('recovery_min_apply_delay') <> '0'
        from pg_control_system(), current_setting('synchronous_standby_names') names;
        select state = 'streaming', sync_state, replay_lsn, application_name from pg_stat_replication limit 40;
        """;

    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(3);

    public PostgresFiles Files => new(Parameter("datadir", Settings));

    public PostgresProcesses Processes => new(Files, Settings);

    public string User => Parameter("system_user", "postgres");

    private string Settings => Path.TrimEndingDirectorySeparator(Parameter("pgdata", "/var/lib/pgsql/data"));

    private ulong Port => CopyState.Number(Parameter("pgport", "5432"));

    public CopyReading? Read() => Read(Port, out _);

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
            + "-c primary_conninfo=host=/nonexistent -c restore_command=";
        var end = ProgramRun.Run(AsUser("touch", Path.Combine(Files.Folder, "standby.signal")), QueryTimeout);
        if (end.Ok)
            end = ProgramRun.Run(Control("start", "-o", options) with { LeavesDaemon = true }, longest);
        CopyReading? reading = null;
        while (end.Ok && (reading = Read(port, out var isDelayed)) is null or { IsRecovering: true } && !isDelayed
            && LeaseClock.Now < until && !Processes.AreGone)
            Thread.Sleep(100);
        if (end.Ok && reading is not null && until - LeaseClock.Now is { Ticks: > 0 } left
            && (end = ProgramRun.Run(Control("stop", "-m", "fast"), left)).Ok)
            return new(reading with { HasArchive = Setting("restore_command").Output.Trim() is not "" });
        Processes.End();
        return new(Reading: null, end.Ok || end.Trouble is not null
            ? (Sentence)$"it has not replayed its log within {longest.TotalSeconds:0} s"
            : $"it cannot replay its log: {ProgramEnd.Excerpt(end.Output.Length > 0 ? end.Output : end.Errors)}");
    }

    /// <summary>The shell splits start_opts, as it does for pgsqlms.</summary>
    public ProgramEnd Setting(string name) => ProgramRun.Run(
        AsUser("sh", "-c", "exec \"$@\" " + Parameter("start_opts", ""), "sh", Program("postgres"), "-C", name, "-D", Settings),
        QueryTimeout);

    public string Program(string name) => Path.Combine(Parameter("bindir", "/usr/bin"), name);

    /// <summary>Not through runuser, which logs a PAM session each time.</summary>
    public ProgramCall AsUser(params IEnumerable<string> command) =>
        new(["sh", "-c", "unset HOME; exec setpriv --reuid \"$0\" --regid \"$(id -g \"$0\")\" --init-groups \"$@\"", User, .. command]);

    private ProgramCall Control(params IEnumerable<string> arguments) =>
        AsUser([Program("pg_ctl"), "-D", Settings, "-s", "-w", "-t", "86400", .. arguments]);

    private Func<string, string?> ControlData()
    {
        var lines = ProgramRun.Run(new("env", "LC_ALL=C", Program("pg_controldata"), Files.Folder), QueryTimeout).Output.Split('\n');
        return name => Array.Find(lines, line => line.StartsWith(name + ":", StringComparison.Ordinal))?[(name.Length + 1)..].Trim();
    }

    private CopyReading? Read(ulong port, out bool isDelayed)
    {
        var call = AsUser(Program("psql"), "-qXAtw", "-v", "ON_ERROR_STOP=1", "-h", Parameter("pghost", "/var/run/postgresql"),
            "-p", port.ToString(CultureInfo.InvariantCulture), "dbname=postgres application_name=clusterportal");
        var end = ProgramRun.Run(call with { Input = Query }, QueryTimeout);
        var rows = Array.ConvertAll(end.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), row => row.Split('|'));
        isDelayed = rows is [[.., "t"], ..];
        if (!end.Ok
            || rows is not [[var database, var standby, var last, var replay, var streams, var archive, var needs, var size, _], ..])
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
}
