using ClusterPortal.Agent.Host.Daemon;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Cli.FromFile;

/// <summary>Starts a <see cref="FileChange"/> when the files or the cluster change, and keeps its answer for the status.</summary>
internal sealed partial class FileFollower(string stateDirectory, ClusterFiles files, TimeProvider time, ILogger log)
{
    private const int LongestProblem = 1_000;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(2);

    /// <summary>It also bounds the time until a secret that the file refers to is read again.</summary>
    private static readonly TimeSpan LongestRetry = TimeSpan.FromMinutes(1);

    /// <summary>The agent's own rollout goes on after it.</summary>
    private static readonly TimeSpan LongestChange = TimeSpan.FromMinutes(30);

    /// <summary>An agent that is not native optimises all its code before it runs, which a short process does not need.</summary>
    private static readonly Dictionary<string, string> QuickStart = new(StringComparer.Ordinal) { ["DOTNET_TieredCompilation"] = "1" };

    private volatile string? _problem;

    public IEnumerable<string> Warnings() =>
        _problem is { } problem ? [NodeWarning.Of(NodeWarning.FileNotApplied, Sentence.Verbatim(problem))] : [];

    /// <summary>On a thread of its own, because a file on a network's disk may never answer.</summary>
    /// <returns>The task of the <see cref="SecondClusterGuard"/>.</returns>
    public Task<AgentException> Start(AgentDaemon daemon, CancellationToken end)
    {
        _ = Threads.Start("file", () => FollowSafely(daemon, end));
        return new SecondClusterGuard(daemon, files, time).WatchAsync(end);
    }

    [LoggerMessage(LogLevel.Warning, "not applied: {Problem}")]
    private static partial void LogProblem(ILogger log, string problem);

    [LoggerMessage(LogLevel.Information, "{File}: {Line}")]
    private static partial void LogChange(ILogger log, string file, string line);

    [LoggerMessage(LogLevel.Error, "{File} is no longer followed")]
    private static partial void LogFailed(ILogger log, string file, Exception error);

    private static string StampOf(string path)
    {
        try
        {
            using var file = File.OpenHandle(path);
            return FormattableString.Invariant($"{File.GetLastWriteTimeUtc(file).Ticks} {RandomAccess.GetLength(file)}");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return "unreadable";
        }
    }

    private static string OneLine(string text)
    {
        var line = string.Join(' ', text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        var shown = string.Concat(line.EnumerateRunes().Take(LongestProblem));
        return shown.Length < line.Length ? shown + "…" : line;
    }

    /// <summary>An error here must not end the agent, which holds the VIPs.</summary>
    private void FollowSafely(AgentDaemon daemon, CancellationToken end)
    {
        try
        {
            Follow(daemon, end);
        }
        catch (Exception) when (end.IsCancellationRequested)
        {
            // The agent is stopping.
        }
        catch (Exception e)
        {
            LogFailed(log, files.Topology, e);
            _problem = $"{files.Topology}: The agent no longer follows it. Its log says why. Run: clusterportal-agent restart";
        }
    }

    private void Follow(AgentDaemon daemon, CancellationToken end)
    {
        Occasion? handled = null;
        var previous = Look(daemon);
        var retry = FirstRetry;
        var handledAt = time.GetTimestamp();
        while (true)
        {
            Task.Delay(Pause, time, end).GetAwaiter().GetResult();
            var now = Look(daemon);
            var isBeingWritten = now.Files != previous.Files;
            var isDue = now != handled || time.GetElapsedTime(handledAt) >= retry;
            previous = now;
            if (isBeingWritten || !isDue)
                continue;
            RunChange(end);
            retry = now != handled ? FirstRetry : TimeSpan.FromTicks(Math.Min(2 * retry.Ticks, LongestRetry.Ticks));
            handled = now;
            handledAt = time.GetTimestamp();
        }
    }

    private Occasion Look(AgentDaemon daemon)
    {
        var report = daemon.LatestReport;
        return new($"{StampOf(files.Topology)} {StampOf(files.Secret)}", daemon.Memory.Revision?.Hash,
            report?.Peers.Count(peer => peer.Up) ?? 0, report?.Groups.Any(group => group.State == GroupState.Started) ?? false);
    }

    private void RunChange(CancellationToken end)
    {
        var line = ProcessImage.CommandLine;
        string[] program = [Environment.ProcessPath ?? line[0], .. line.Skip(1).TakeWhile(word => word != "run")];
        var arguments = RunFileOptions.ToApplyOnce(stateDirectory, files);
        var result = ProgramRun.Run(new ProgramCall([.. program, .. arguments]) { Environment = QuickStart }, LongestChange, end);
        end.ThrowIfCancellationRequested();
        var problem = ProblemIn(result);
        var isRepeated = problem is not null && problem == _problem;
        _problem = problem;
        if (isRepeated)
            return;
        foreach (var said in result.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            LogChange(log, files.Topology, said);
        if (problem is not null)
            LogProblem(log, problem);
    }

    private string? ProblemIn(ProgramEnd result)
    {
        var reason = OneLine(result.Failure?.ToString() ?? result.Output);
        if (reason.Length == 0)
            return null;
        return reason.StartsWith(files.Topology, StringComparison.Ordinal) ? reason : $"{files.Topology}: {reason}";
    }

    /// <summary>Whatever can change the answer of a <see cref="FileChange"/> and is cheap to watch.</summary>
    private sealed record Occasion(string Files, string? Revision, int PeersUp, bool IsServing);
}
