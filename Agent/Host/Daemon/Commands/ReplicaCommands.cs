using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources.Replication;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Linux.Time;

namespace ClusterPortal.Agent.Host.Daemon.Commands;

/// <summary>Answers DRBD's fence-peer handler, and an operator who accepts a stale copy.</summary>
internal sealed class ReplicaCommands(string node, ReplicaWatch watch, StatusReporter status, ClusterCommands cluster)
{
    /// <summary>Short, because the control socket serves one request at a time. The handler asks again.</summary>
    private static readonly TimeSpan GrantWait = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan AcceptWait = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10);

    /// <summary>Agrees once a majority has stored that the missing peers are stale.</summary>
    public ControlResponse WriteAlone(ControlRequest request)
    {
        var disks = watch.DisksOf(request.Group).ToList();
        if (disks.Find(d => d.Declared.Name == request.Target || (request.Target is null && disks.Count == 1)) is not { } disk)
            return WithoutRecord(request);
        var since = request.Since is { } ticks ? new Instant(ticks) : LeaseClock.Now;
        watch.Observe(disk, asksToWrite: true);
        if (Polling.Until(() => watch.StatusOf(disk)?.Granted >= since, GrantWait, Interval))
            return new ControlResponse(true);
        var standing = watch.StatusOf(disk);
        return standing?.Obstacle == ReplicaObstacle.PeerWithoutEntry
            ? WithoutRecord(request)
            : new ControlResponse(false, Error: $"{ReplicaProblems.Obstacle(disk.Declared, standing)}.");
    }

    public ControlResponse AcceptCopy(string? group)
    {
        var disks = watch.DisksOf(group).ToList();
        if (disks.Count == 0)
            return new ControlResponse(false, Error: $"{node} has no DRBD clone in a group named {group}.");
        var before = disks.ToDictionary(disk => disk, disk => watch.StatusOf(disk)?.Record);
        disks.ForEach(watch.Accept);
        if (Polling.Until(() => disks.TrueForAll(IsAccepted), AcceptWait, Interval))
            return new ControlResponse(true, $"The copy of {group} on {node} is now the current one. The others are stale.\n");
        var refused = disks.Find(disk => !IsAccepted(disk)) ?? disks[0];
        return new ControlResponse(false, Error: watch.StatusOf(refused)?.Obstacle is null or ReplicaObstacle.NoMajority
            ? $"{node} is not in a view with a majority of the votes. Bring more voters back."
            : $"Another node holds the primary role of {group}. Put that node into standby first.");

        // Copies that are in sync with the accepted one are listed again at once.
        bool IsAccepted(WatchedDisk disk) => watch.StatusOf(disk)?.Record is { Data.Lost: false } record
            && !record.Excludes(node) && (record.Current.Count == 1 || (record.Writer == node && record != before[disk]));
    }

    /// <summary>Beside a peer that keeps no record, or for a clone that names no DRBD resource.</summary>
    private ControlResponse WithoutRecord(ControlRequest request)
    {
        var doubt = request.Verb == SoleCopy.UnverifiedVerb
            ? "The local disk may have missed writes. Start the other copy."
            : SoleCopy.Doubt(request.Group, status.Report(), cluster.Survey());
        return new ControlResponse(doubt is null, Error: doubt);
    }
}
