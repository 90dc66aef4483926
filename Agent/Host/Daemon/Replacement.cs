using System.Text.Json;
using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.Control;
using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Loop;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Agent.Host.Succession;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Lets another process of this agent take over from this one while the groups keep running.</summary>
internal sealed partial class Replacement(
    string stateDirectory, string incarnation, LoopLifecycle loop, RevisionFollower revisions, ReportBoard board,
    AddressKeeper keeper, AddressGate gate, EventLog events, DiskWatch disk, ILogger log)
{
    /// <summary>For a group that is being started or stopped, and for a stand-in that comes up on a busy machine.</summary>
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(1);

    /// <summary>Half of the time for which the next process waits for its answer.</summary>
    private static readonly TimeSpan LongestRemoval = TimeSpan.FromSeconds(5);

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
        ? $"The group {blocked.Group} is blocked here: {blocked.Error}. Fix the cause first, then run cleanup."
        : "A group is being started or stopped here. Try again when that is done.";

    public ControlResponse AskedForPlace(bool replacesFilter)
    {
        if (!StandIn.Here && LeaseClock.Now.Ticks > Volatile.Read(ref _replaceableUntil))
            return new ControlResponse(false,
                Error: $"Another agent already runs on the state directory {stateDirectory}. Stop it first, or give another --state-dir.");
        return GivePlace(replacesFilter);
    }

    public ControlResponse GivePlace(bool replacesFilter)
    {
        lock (_place)
            return _stopping ? Stopping : HandOver(replacesFilter);
    }

    private ControlResponse HandOver(bool replacesFilter)
    {
        RealTime.TryRaise(RealTime.BelowTheLoop); // until the next process speaks nobody renews the lease
        NodeHandover? handover = null;
        if (loop.Current is { } current && (handover = current.GivePlace(LongestStart / 4)) is null)
            return new ControlResponse(false, Error: Unsettled());
        _given = true;
        loop.Current?.Dispose();
        // An older version would never renew the filter, and its VIPs would stay blocked. It adds them again behind its own.
        if (!replacesFilter && keeper.RemoveAll(LongestRemoval))
            gate.Remove();
        else if (!replacesFilter)
            LogFilterStays();
        loop.PassWatchdogOn();
        events.Emit(EventKind.AgentStopped, EventSeverity.Info, ("reason", "replaced"));
        events.Dispose();
        var given = new AgentHandover(Environment.ProcessId, revisions.GiveUp(), handover);
        var text = JsonSerializer.Serialize(given, HandoverJson.Default.AgentHandover);
        return new ControlResponse(true, text) { Farewell = () => _replaced.TrySetResult() };
    }

    [LoggerMessage(LogLevel.Error,
        "the VIPs could not be removed, so their filter stays and blocks them: remove it as docs/agent.md says")]
    private partial void LogFilterStays();
}
