using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>Replays the log of a stopped copy, as a standby that no client can reach, and stops it again.</summary>
internal sealed class PostgresReplay(PostgresServer server)
{
    /// <value>It names only a local socket, on which neither clients nor the OCF agent look for the server.</value>
    private ulong HiddenPort => server.Port ^ 0x8000;

    /// <summary>Finds the end of the copy's own log, without a primary. That also recovers from a crash.</summary>
    /// <param name="mayOverrun">The time counts from the replay's last progress.</param>
    public DataInspection Inspect(TimeSpan longest, bool mayOverrun = false)
    {
        // Its last record is that checkpoint, and pgsqlms knows the first primary by this state.
        var control = server.ReadControlData();
        if (control.State == PostgresControlData.StoppedPrimary && control.Describe(server.Files).Reading is { } clean)
            return new(clean);

        var until = LeaseClock.Now + longest;
        var overrun = mayOverrun ? new Overrun(new PostgresRecovery(server).HasProgressed) : null;
        var start = StartAlone(longest, overrun);
        if (!start.Ok)
            return GiveUp(Explain(start, longest));
        var reading = AwaitEndOfLog(Left(), overrun);
        if (reading?.WriteObstacle is { } obstacle)
            return GiveUp($"it cannot replay its log: {obstacle}");
        var left = Left();
        if (reading is null || left <= TimeSpan.Zero)
            return GiveUp(Explain(start, longest));
        var stop = ProgramRun.Run(Control(server.Settings, "stop", "-m", "fast") with { Overrun = overrun }, left);
        if (!stop.Ok)
            return GiveUp(Explain(stop, longest));
        return new(reading with { HasArchive = server.Setting("restore_command").Output.Trim() is not "" });

        TimeSpan Left() => mayOverrun ? longest : until - LeaseClock.Now;
    }

    /// <summary>Runs rewound data until it is consistent. Unlike <see cref="Inspect"/>, this fetches WAL from the primary.</summary>
    public ProgramEnd CatchUp(
        string folder, string connection, Dictionary<string, string> environment, TimeSpan longest, CancellationToken cancellation)
    {
        string[] settings =
        [
            "config_file=" + server.Setting("config_file").Output.Trim(), "hba_file=" + server.Setting("hba_file").Output.Trim(),
            "data_directory=" + folder, "primary_conninfo=" + connection, "port=" + HiddenPort.ToString(CultureInfo.InvariantCulture),
            "listen_addresses=", "archive_command=", "primary_slot_name=", "hot_standby=on",
        ];
        var quoted = settings.Select(setting => " -c '" + setting.Replace("'", @"'\''", StringComparison.Ordinal) + "'");
        var call = Control(folder, "start", "-o", server.StartOptions + string.Concat(quoted));
        var start = ProgramRun.Run(call with { Environment = environment, LeavesDaemon = true }, longest, cancellation);
        return start.Ok ? ProgramRun.Run(Control(folder, "stop", "-m", "fast"), longest, cancellation) : start;
    }

    private ProgramEnd StartAlone(TimeSpan longest, Overrun? overrun)
    {
        var signal = Path.Combine(server.Files.Folder, "standby.signal");
        var touch = ProgramRun.Run(server.AsUser("touch", signal), PostgresServer.QueryTimeout);
        if (!touch.Ok)
            return touch;
        var options = string.Create(CultureInfo.InvariantCulture, $"{server.StartOptions} -p {HiddenPort} -c listen_addresses= ")
            + "-c primary_conninfo=host=/nonexistent -c restore_command= -c archive_command=";
        return ProgramRun.Run(Control(server.Settings, "start", "-o", options) with { LeavesDaemon = true, Overrun = overrun }, longest);
    }

    /// <returns>The last reading; null: the server did not answer, or the time is over.</returns>
    private CopyReading? AwaitEndOfLog(TimeSpan longest, Overrun? overrun)
    {
        var reader = new PostgresReader(server, HiddenPort);
        CopyReading? reading = null;
        var hasEnded = overrun?.Await(EndsWithin, longest) ?? EndsWithin(longest);
        return hasEnded ? reading : null;

        bool EndsWithin(TimeSpan time) => Polling.Until(HasEnded, time, TimeSpan.FromMilliseconds(100));

        bool HasEnded()
        {
            reading = reader.Read(out var isDelayed);
            var isReplaying = reading is null or { IsRecovering: true, WriteObstacle: null };
            return !isReplaying || isDelayed || server.Processes.AreGone;
        }
    }

    /// <summary>The server's own words say more than those of pg_ctl.</summary>
    private Sentence Explain(ProgramEnd end, TimeSpan longest)
    {
        var words = new PostgresLog(server).LastWords();
        if (words is "")
            words = PostgresLog.FatalIn(end.Output + end.Errors);
        if (words is not "")
            return $"it cannot replay its log: {words}";
        if (end.WasPrevented)
            return $"it cannot replay its log: {end.Reason}";
        if (end.Ok || end.Trouble is not null)
            return $"it has not replayed its log within {longest.TotalSeconds:0} s";
        return $"it cannot replay its log: {ProgramEnd.Excerpt(end.Output.Length > 0 ? end.Output : end.Errors)}";
    }

    private DataInspection GiveUp(Sentence reason)
    {
        server.Processes.End();
        return new(Reading: null, reason);
    }

    private ProgramCall Control(string folder, params IEnumerable<string> arguments) =>
        server.AsUser([server.Program("pg_ctl"), "-D", folder, "-s", "-w", "-t", "86400", .. arguments]);
}
