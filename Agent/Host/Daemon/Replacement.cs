using System.Text.Json;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Control;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Lets another process of this agent take over from this one while the groups keep running.</summary>
internal sealed class Replacement(
    string stateDirectory, string incarnation, LoopLifecycle loop, StateWriters writers, ReportBoard board,
    ProgramRunner programs, VipsPart vips, EventLog events, DiskWatch disk)
{
    /// <summary>For a group that is being started or stopped, and for a stand-in that comes up on a busy machine.</summary>
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(1);

    /// <summary>For the disk and for groups in transition together. The next process waits ten seconds for its answer.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(7);

    /// <summary>For how long at a time nothing is written while a group is in transition.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _replaced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _place = new();
    private bool _given;
    private volatile bool _stopping;
    private long _replaceableUntil = Instant.Past.Ticks;

    /// <value>Ends when another process has taken the place: this one has nothing left to do, and everything runs on.</value>
    public Task Replaced => _replaced.Task;

    private static ControlResponse Stopping => new(false, Error: "The agent is stopping. Start it again after it has exited.");

    /// <summary>From now on no other process takes over. False if one already has.</summary>
    public bool TryKeepPlace()
    {
        lock (_place)
        {
            _stopping = true;
            return !_given;
        }
    }

    /// <summary>Runs the last action of this process and has it start again, without a handover. False if it is ending already.</summary>
    public bool Renew(Action last)
    {
        lock (_place)
        {
            if (_stopping || _given)
                return false;
            (_stopping, _given) = (true, true);
        }

        try
        {
            last();
            return true;
        }
        finally
        {
            _replaced.TrySetResult();
        }
    }

    /// <summary>For a disk that works again: only a new incarnation can rejoin after a withdrawal.</summary>
    public void RejoinIfWithdrawn()
    {
        if (loop.Current is { Withdrawn: true })
            Renew(() => events.Emit(EventKind.AgentStopped, EventSeverity.Info, ("reason", "replaced")));
    }

    public ControlResponse Restart()
    {
        if (_stopping)
            return Stopping;
        if (disk.Obstacle is { } reason)
            return new ControlResponse(false,
                Error: $"The state directory is not writable, so the new process could not resume. Repair the disk first: {reason}");
        Volatile.Write(ref _replaceableUntil, (LeaseClock.Now + LongestStart).Ticks);
        StandIn.Start();
        return new ControlResponse(true, incarnation);
    }

    // What the next process would find of such a group is not known.
    private string Unsettled() => board.Latest?.Groups.FirstOrDefault(g => g.State is GroupState.Blocked) is { } blocked
        ? StandIn.GroupIsBlocked(blocked)
        : StandIn.GroupIsBusy;

    public ControlResponse AskedForPlace(ControlRequest next)
    {
        // Such a program would never renew this VIP filter, which would then block the VIPs. A stand-in's parent must not be refused.
        if (!StandIn.Here && !next.ReplacesTcx)
            return new ControlResponse(false, Error: $"The installed program is too old to take over. Install {PreviousRelease.Number}.");
        if (!StandIn.Here && LeaseClock.Now.Ticks > Volatile.Read(ref _replaceableUntil))
            return new ControlResponse(false,
                Error: $"Another agent already runs on the state directory {stateDirectory}. Stop it first, or give another --state-dir.");
        return GivePlace();
    }

    public ControlResponse GivePlace()
    {
        lock (_place)
            return _stopping ? Stopping : HandOver();
    }

    private ControlResponse HandOver()
    {
        StandIn.Rehearse();
        RealTime.TryRaise(RealTime.BelowTheLoop); // until the next process speaks nobody renews the lease
        if (EndLoop(out var handover) is { } refusal)
        {
            RealTime.Lower();
            return new ControlResponse(false, Error: refusal);
        }

        _given = true;
        loop.Current?.Dispose();
        // This process lives a little longer, and would restore what the next one removes for a new revision.
        vips.Keeper.PassOn();
        programs.PassOn();
        loop.PassWatchdogOn();
        events.Emit(EventKind.AgentStopped, EventSeverity.Info, ("reason", "replaced"));
        var text = JsonSerializer.Serialize(writers.GiveUp(handover), HandoverJson.Default.AgentHandover);
        return new ControlResponse(true, text) { Farewell = () => _replaced.TrySetResult() };
    }

    /// <summary>Null when the loop has ended and the writers are paused. Otherwise why not, and everything goes on.</summary>
    private string? EndLoop(out NodeHandover? handover)
    {
        handover = null;
        if (loop.Current is { Withdrawn: true })
            return "This node has left the cluster because of its disk. The agent restarts by itself when the disk works again.";
        for (var until = LeaseClock.Now + LongestWait; writers.TryPause(until + LongestPause);)
        {
            if (loop.Current is not { } current || (handover = current.GivePlace(LongestPause)) is not null)
                return null;
            writers.Resume();
            if (LeaseClock.Now >= until)
                return Unsettled();
        }

        return StandIn.DiskIsBusy;
    }
}
