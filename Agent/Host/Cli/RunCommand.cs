using System.CommandLine;
using System.Runtime;
using ClusterPortal.Agent.Host.Cli.FromFile;
using ClusterPortal.Agent.Host.Daemon;
using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Agent.Host.Daemon.Settings;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Fencing;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Reach;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary><c>run</c>: the daemon.</summary>
internal static partial class RunCommand
{
    /// <summary>How long systemd is asked to wait, again and again, during a handover. It also covers the steps after it.</summary>
    private static readonly TimeSpan StopExtension = TimeSpan.FromSeconds(30);

    /// <summary>For the last events to reach the portal.</summary>
    private static readonly TimeSpan LongestFarewell = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan Beat = TimeSpan.FromSeconds(1);

    public static Command Build(TimeProvider time)
    {
        var directory = AgentCommandLine.StateDirOption();
        var watchdog = new Option<string?>("--watchdog")
        {
            Description = "The watchdog device, such as /dev/watchdog. It resets the machine if the agent hangs or cannot stop a service.",
            HelpName = "device",
        };
        var seconds = new Option<int>("--watchdog-seconds")
        {
            Description = "The watchdog's timeout.",
            DefaultValueFactory = _ => AgentSettings.DefaultWatchdogSeconds,
        };
        var config = SettingsOption.Create();
        var fromFile = new RunFileOptions();
        var command = new Command("run", "Run the agent. On SIGTERM it hands its groups over, then exits.")
        {
            fromFile.Topology, fromFile.Secret, fromFile.Once, directory, config, watchdog, seconds,
        };
        command.SetAction(async (parsed, cancel) =>
        {
            if (parsed.GetValue(fromFile.Once))
                return await fromFile.ApplyOnceAsync(parsed, parsed.GetRequiredValue(directory), time, cancel);
            NativeHeap.LimitArenas();
            using var stop = new StopSignals();
            ThreadKeeper.Begin(); // by now the thread for signals exists too
            AgentSettings Read() => SettingsOption.Read(parsed.GetValue(config), parsed.GetRequiredValue(directory)).With(
                parsed.GetValue(watchdog), parsed.GetResult(seconds) is { Implicit: false } ? parsed.GetValue(seconds) : null)
                .WithFiles(parsed.GetValue(fromFile.Topology), parsed.GetValue(fromFile.Secret));
            if (await RunAsync(parsed.GetRequiredValue(directory), Read, time, stop.Token) == End.Replaced && !StandIn.Here)
            {
                StandIn.WaitUntilItAnswers(parsed.GetRequiredValue(directory), FeedSystemd);
                AgentLimits.RestoreOpenFiles();
                ProcessImage.Renew();
            }

            return ExitCodes.Ok;
        });
        return command;
    }

    private enum End
    {
        Stopped,

        /// <summary>A stand-in has the place until this process is the new program.</summary>
        Replaced,
    }

    private static async Task<End> RunAsync(string directory, Func<AgentSettings> read, TimeProvider time, CancellationToken stop)
    {
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        BundledAssemblies.LoadAll();
        ProgramPages.ReleasePackedTables();
        var state = StateDirectory.Open(directory);
        var given = read();
        var identity = Identify(state, given);
        using var inUse = state.LockForAgent();
        using var loggers = AgentLogging.Create(time, state.Secrets);
        var log = loggers.CreateLogger("ClusterPortal.Agent.Host");
        LogStarting(log, AgentVersion.Text, identity.Node); // the first line is slow: not while the place changes hands
        if (!AgentLimits.Raise())
            LogUnprotected(log);
        FeedSystemd(); // after a restart in place, systemd has been counting since the previous program's last beat
        var settings = Prepare(given, log);
        using var claim = StoredVips.ClaimFilter(state);
        using var kernel = new LinuxKernel(filterIsTaken: claim.IsLost);
        PortalLink? link = null;
        MetricsServer? metrics = null;
        var follower = ClusterFiles.Of(settings) is { } files ? new FileFollower(state.Path, files, time, log) : null;
        await using var daemon = new AgentDaemon(new DaemonParts(state, identity, AgentStart.NewIncarnation(),
            kernel, IpvsSupport.StandInTable(kernel), PingAsker.Ask, loggers)
        {
            Watchdog = settings.Watchdog is { } device ? (device, TimeSpan.FromSeconds(settings.WatchdogSeconds)) : null,
            SettingsProblems = () => metrics?.Problem is { } problem ? [.. settings.Problems, problem] : settings.Problems,
            FileWarnings = follower is null ? null : follower.Warnings,
            Resolves = NameWatch.SystemResolves,
            SeesPredecessors = true,
            ProbesVips = settings.ProbesVips,
            ResetsClients = true,
            FilterClaim = claim,
            VipClient = () => new LinuxVipClient(),
            Time = time,
            PortalIsAway = () => link is not { Connected: true },
        });
        var portal = SettingsOption.PortalOf(settings, state, identity);
        using var key = portal is null ? null : state.ReadKey();
        link = portal is not null && key is not null && !StandIn.Here
            ? new PortalLink(identity, portal, key, daemon.Events, daemon.Duties, loggers, time)
            : null;
        LockProgram(log);
        using var control = Start(daemon, state,
            request => RefuseRestart(request, settings, read) ?? daemon.Control.Answer(request, Describe(portal, link)));
        using var end = new CancellationTokenSource();
        var linked = link?.RunAsync(end.Token) ?? Task.CompletedTask;
        await using var served = metrics = ServeMetrics(settings, daemon, link, time, log);
        using var summary = StandIn.Here ? null : new SummarySocket(state.Path, () => StatusSummary.Of(identity.Node, daemon.View.Read()));
        SystemdNotify.Ready($"{identity.Node} of {identity.Cluster}");
        var refusal = await ServeAsync(daemon, StandIn.Here ? null : follower, time, stop);
        var ended = await EndAsync(daemon, link, linked, end, time);
        return refusal is null || ended == End.Replaced ? ended : throw refusal;
    }

    private static AgentIdentity Identify(StateDirectory state, AgentSettings settings)
    {
        if (ClusterFiles.Of(settings) is { } files)
            FirstStart.Prepare(state, files, Console.Error);
        if (state.ReadIdentity() is { } identity)
            return identity;
        if ((settings.TopologyFile ?? settings.SecretFile) is null)
            throw AgentStart.NotEnrolled(state);
        throw new AgentException("Give both --file and --secret-file, or both file and secret-file in agent.conf.", ExitCodes.Usage);
    }

    /// <returns>Why the node must not go on; null: it has been stopped or replaced.</returns>
    private static async Task<AgentException?> ServeAsync(
        AgentDaemon daemon, FileFollower? follower, TimeProvider time, CancellationToken stop)
    {
        using var serving = new CancellationTokenSource();
        var refused = follower?.Start(daemon, serving.Token) ?? new TaskCompletionSource<AgentException>().Task;
        await WaitAsync(Task.WhenAny(daemon.Replacement.Replaced, refused), time, stop);
        await serving.CancelAsync();
        return refused.IsCompleted && !refused.IsCanceled ? await refused : null;
    }

    private static async Task<End> EndAsync(
        AgentDaemon daemon, PortalLink? link, Task linked, CancellationTokenSource end, TimeProvider time)
    {
        if (!daemon.Replacement.TryKeepPlace())
        {
            // A signal may have come while the answer to the next process was still being written.
            await Task.WhenAny(daemon.Replacement.Replaced, Task.Delay(TimeSpan.FromSeconds(10), time, CancellationToken.None));
            await end.CancelAsync();
            await linked;
            return End.Replaced;
        }

        SystemdNotify.Stopping();
        var left = await daemon.Shutdown.HandOverAsync(() => SystemdNotify.ExtendTimeout(StopExtension));
        SystemdNotify.ExtendTimeout(StopExtension); // for the notify hooks
        daemon.SayStopped(left is null ? "stopped" : "stop-failed");
        await FarewellAsync(daemon, link, time);
        await end.CancelAsync();
        await linked;
        return left is null ? End.Stopped : throw new AgentException(
            $"The agent could not stop {left}. No other node starts that group until this node is fenced, or is reset by its watchdog. "
            + "Correct the cause and start the agent again.");
    }

    private static AgentSettings Prepare(AgentSettings settings, ILogger log)
    {
        foreach (var problem in settings.Problems)
            LogBadSetting(log, problem);
        if (settings.Watchdog is { } device)
            Softdog.LoadIfMissing(device, log);
        return settings;
    }

    // The lock comes after the daemon's rehearsal, which loads OpenSSL, and before this process has a lease to renew.
    private static void LockProgram(ILogger log)
    {
        if (ProgramPages.TryLock() is { } refusal)
            LogNotLocked(log, refusal);
    }

    // A stand-in leaves the port to the process that it stands in for.
    private static MetricsServer? ServeMetrics(AgentSettings settings, AgentDaemon daemon, PortalLink? link, TimeProvider time, ILogger log)
    {
        return settings.Metrics is { } address && !StandIn.Here ? new MetricsServer(address, Lines, time, log) : null;

        IEnumerable<string> Lines()
        {
            var (identity, topology) = (daemon.Memory.Identity, daemon.Memory.Topology);
            return new AgentMetrics(new(topology?.Name ?? identity.Cluster, identity.Node, daemon.Duties.Status.Report()),
                topology, link?.Connected, daemon.Events.Pending)
            { View = link is { Connected: true } ? null : daemon.View.Read() }.Lines();
        }
    }

    // A restart leaves the watchdog armed for the next process. If that one did not feed it, the machine would be reset.
    private static ControlResponse? RefuseRestart(ControlRequest request, AgentSettings running, Func<AgentSettings> read) =>
        request.Verb == "restart" && running.Watchdog is { } device && read().Watchdog != device
            ? new ControlResponse(false, Error: $"agent.conf no longer names the watchdog {device}, and only a full stop disarms it. "
                + "Restore the setting, or run \"systemctl restart clusterportal-agent\", which hands this node's groups over.")
            : null;

    // The control socket keeps a second agent out, so it comes first; but who was given the place has a lease to renew.
    private static ControlServer Start(AgentDaemon daemon, StateDirectory state, Func<ControlRequest, ControlResponse> answer)
    {
        var given = StandIn.TakePlace(state, FeedSystemd);
        if (given is not null)
            daemon.Start(given);
        RealTime.Lower();
        if (given is not null)
        {
            StandIn.Reap(given.Process);
            return new ControlServer(state.ControlSocket, answer, succeeds: true);
        }

        var control = new ControlServer(state.ControlSocket, answer);
        daemon.Start();
        return control;
    }

    private static string? Describe(PortalAddress? portal, PortalLink? link) =>
        portal is null ? null : StandIn.Here ? $"{portal.Text} (not connected during a restart)"
        : link?.Refusal is { } refusal ? $"{portal.Text} (refused: {refusal})"
        : $"{portal.Text} ({(link is null ? "the agent's key is missing: enrol again" : link.Connected ? "connected" : "not connected")})";

    // systemd's watchdog is fed as long as this thread and the pool live; the loop's own lateness is in its counters.
    private static async Task WaitAsync(Task ended, TimeProvider time, CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && !ended.IsCompleted)
        {
            await Task.WhenAny(Task.Delay(Beat, time, stop), ended);
            FeedSystemd();
        }
    }

    private static void FeedSystemd()
    {
        if (SystemdNotify.WatchdogInterval is not null)
            SystemdNotify.Watchdog();
    }

    private static async Task FarewellAsync(AgentDaemon daemon, PortalLink? link, TimeProvider time)
    {
        using var longest = new CancellationTokenSource(LongestFarewell, time);
        while (link is { Connected: true } && daemon.Events.Pending > 0 && !longest.IsCancellationRequested)
            await Task.Delay(TimeSpan.FromMilliseconds(10), time, longest.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    [LoggerMessage(LogLevel.Information, "the agent is not protected from the OOM killer; that needs CAP_SYS_RESOURCE")]
    private static partial void LogUnprotected(ILogger log);

    [LoggerMessage(LogLevel.Information, "the agent is not locked in memory ({Refusal}); that needs CAP_IPC_LOCK")]
    private static partial void LogNotLocked(ILogger log, string refusal);

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogBadSetting(ILogger log, Sentence problem);

    [LoggerMessage(LogLevel.Information, "clusterportal-agent {Version} starts as {Node}")]
    private static partial void LogStarting(ILogger log, string version, string node);
}
