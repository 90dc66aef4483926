using System.Globalization;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Promotion;
using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.Platform.Programs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Resources.Databases;

/// <summary>The steps of <see cref="IDiskDatabase.Rewind"/>. All obstacles are looked for before the data is changed.</summary>
/// <param name="savedLog">Gets the folder with the dropped WAL.</param>
/// <param name="ending">The agent's end.</param>
internal sealed class PostgresRejoin(PostgresServer server, PrimaryRecord primary, Action<string> savedLog, CancellationToken ending)
{
    /// <summary>No client waits for these steps, so they may take as long as a large database needs.</summary>
    private static readonly TimeSpan LongestStep = TimeSpan.FromDays(1);

    private PostgresFiles Files => server.Files;

    public RewindResult Run(CancellationToken cancellation)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, ending);
        using var rebuild = new PostgresRebuild(server, either.Token);
        var hasReachedPrimary = false;
        try
        {
            if (Files.IsHalfRewound)
                rebuild.RestoreSettings();
            var source = rebuild.ReadPrimary();
            if (source.Database != primary.Database || source.Position.History != primary.Floor.History)
                throw new AgentException($"primary_conninfo does not lead to the primary on {primary.Node}.");
            hasReachedPrimary = true;
            if (Files.IsHalfRewound || !Rewind(rebuild, either.Token))
                Copy(rebuild, either.Token);
            return new();
        }
        catch (AgentException e)
        {
            return new(Sentence.Verbatim(e.Message.Split('\n')[0].TrimEnd('.')), hasReachedPrimary);
        }
    }

    /// <returns>False: only a full copy helps, and the WAL is saved.</returns>
    private bool Rewind(PostgresRebuild rebuild, CancellationToken cancellation)
    {
        RequireWaitingCommits();
        if (Files.Divergence != Divergence.Overrun)
        {
            RequireRoomForCopy(rebuild);
            SaveLog();
            return false;
        }

        if (rebuild.MountObstacle() is { } obstacle)
            throw new AgentException(obstacle);
        if (!server.ReadControlData().WasShutDown && server.Replay.Inspect(LongestStep).Failure is { } failure)
            throw new AgentException(failure.ToString());
        rebuild.TryRewind();
        SaveLog();
        RequireRest(Files.Stamp, cancellation);
        return RewindInPlace();
    }

    /// <summary>An end in the middle ruins the copy, so only the agent's own end causes one.</summary>
    private bool RewindInPlace()
    {
        using var rebuild = new PostgresRebuild(server, ending);
        try
        {
            rebuild.RewindInPlace(LongestStep);
        }
        catch (AgentException) when (Files.IsHalfRewound && !ending.IsCancellationRequested)
        {
            return false;
        }

        Replace(rebuild, stamp: null, CancellationToken.None);
        return true;
    }

    private void Copy(PostgresRebuild rebuild, CancellationToken cancellation)
    {
        if (rebuild.Obstacle() is { } obstacle)
            throw new AgentException($"it needs a full copy, but {obstacle}.");
        var stamp = Files.Stamp;
        rebuild.Copy();
        Replace(rebuild, stamp, cancellation);
    }

    private void Replace(PostgresRebuild rebuild, DateTime? stamp, CancellationToken cancellation)
    {
        RequireRest(stamp, cancellation);
        if (rebuild.Swap(TimeProvider.System.GetLocalNow()) is { } old)
            Directory.Delete(old, recursive: true);
    }

    private void RequireRest(DateTime? stamp, CancellationToken cancellation)
    {
        if (cancellation.IsCancellationRequested || !server.Processes.AreGone || Files.Stamp != stamp)
            throw new AgentException("somebody else has begun to work on it.");
    }

    /// <summary>The record shows neither synchronous_commit, nor what a server has done that somebody started by hand.</summary>
    private void RequireWaitingCommits()
    {
        var hasStandbys = server.Setting("synchronous_standby_names") is { Ok: true } names && names.Output.Trim() is not "";
        var waits = server.Setting("synchronous_commit").Output.Trim() is "on" or "remote_write" or "remote_apply";
        if (!hasStandbys || !waits)
            throw new AgentException("its settings let it commit without a standby, so it may have acknowledged rows.");
    }

    /// <summary>pg_rewind cannot tell two timelines of one number apart. The full copy must not fill the disk.</summary>
    private void RequireRoomForCopy(PostgresRebuild rebuild)
    {
        if (rebuild.Obstacle() is { } obstacle)
            throw new AgentException($"it needs a full copy, but {obstacle}.");
        var bytes = new DirectoryInfo(Files.RealFolder).EnumerateFiles("*", SearchOption.AllDirectories).Sum(file => file.Length);
        if (new DriveInfo(Files.Folder).AvailableFreeSpace < bytes + (bytes / 2))
            throw new AgentException("it needs a full copy, and its disk has no room for one beside the old data.");
    }

    /// <summary>Sessions with synchronous_commit = local may have been told of rows in there. A retry uses the same folder.</summary>
    private void SaveLog()
    {
        if (server.ReadControlFile().Reading is not { } own || Files.Stamp is not { } stoppedAt)
            throw new AgentException("its control file cannot be read.");
        var folder = Files.RealFolder + stoppedAt.ToLocalTime().ToString("'.wal-'yyyyMMdd-HHmmss", CultureInfo.InvariantCulture);
        Must(new("install", "-d", "-m", "700", "-o", server.User, folder));
        foreach (var segment in Files.SegmentsFrom(ForkOf(own)))
            Must(server.AsUser("cp", "-p", "-t", folder, segment));
        Must(new("sync", "-f", folder));
        savedLog(folder);
    }

    /// <summary>The first place where the two histories may differ.</summary>
    private ulong ForkOf(CopyReading own)
    {
        var forks = primary.Forks.Except(own.Forks).Select(fork => fork.Offset);
        return (Files.Divergence == Divergence.Overrun ? forks : forks.Append(own.Forks.Select(fork => fork.Offset).LastOrDefault()))
            .DefaultIfEmpty().Min();
    }

    private void Must(ProgramCall call)
    {
        if (ProgramRun.Run(call, LongestStep, ending).Failure is { } failure)
            throw new AgentException($"its WAL cannot be saved: {failure}");
    }
}
