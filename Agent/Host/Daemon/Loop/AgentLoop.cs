using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Core.Signals;
using ClusterPortal.Agent.Host.Peers;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon.Loop;

/// <summary>
/// The one thread on which everything between a peer's silence and a takeover happens: it owns the core, the heartbeat sockets, the timer
/// and the gate. It waits for packets, for other threads' words and for the core's next deadline, and never for a disk, a program or the thread pool.
/// </summary>
public sealed partial class AgentLoop : ILoop, IRelayCarrier, IDisposable
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShortestReportInterval = TimeSpan.FromMilliseconds(100);

    private readonly LoopParts _parts;
    private readonly NodeStart _start;
    private readonly EventLoopWaiter _waiter = new();
    private readonly LoopInbox _inbox;
    private readonly PathSet _paths;
    private readonly PathMembers _pathMembers;
    private readonly HeartbeatTraffic _traffic;
    private readonly GroupRunner _groups;
    private readonly SocketResets _resets;
    private readonly PlannedStops _stops;
    private readonly HoldWatch _holds;
    private readonly LostHolders _lostHolders;
    private readonly AddressReports _addresses;
    private readonly GateWatch _gateWatch;
    private Task _thread = Task.CompletedTask;
    private readonly ManualResetEventSlim _handedOver = new();
    private readonly List<Effect> _effects = [];
    private readonly Queue<NodeInput> _inputs = new();
    private readonly ILogger _log;
    private ClusterNode _node = null!;
    private ClusterTopology _topology;
    private OwnAddresses? _own;
    private Instant _reportAt = LeaseClock.Now;
    private Instant _reportedAt = LeaseClock.Now;
    private long _allocatedByReports;
    private TaskCompletionSource<NodeHandover>? _placeWanted;
    private bool _nothingLeft;
    private bool _diskFails;
    private bool _filterIsComplete;
    private volatile bool _withdrawn;
    private Instant _farewellUntil;
    private bool _ending;

    internal AgentLoop(LoopParts parts, NodeStart start)
    {
        _parts = parts;
        _start = start;
        _topology = start.Topology;
        _own = parts.NewVips?.Own;
        _log = parts.Loggers.CreateLogger<AgentLoop>();
        _inbox = new LoopInbox(_waiter);
        _paths = new PathSet(start.Name, _waiter, parts.Counters, parts.Loggers.CreateLogger<PathSet>());
        _pathMembers = new PathMembers(start.Name, node => _node.IsVoter(node), _paths.Apply);
        _traffic = new HeartbeatTraffic(start.Name, _paths, parts.Packets, parts.Counters, parts.PortalIsAway, parts.RevisionReceived)
        {
            Relayed = parts.Relayed,
            OtherClusters = parts.OtherClusters,
            Answer = (head, keyRetired, path) => _node.Answer(head, keyRetired, path, LeaseClock.Now),
            Excluded = _inputs.Enqueue,
        };
        parts.Packets.Counts = packet => _node.Counts(packet);
        _groups = new GroupRunner(
            parts.Lease, parts.Gate, parts.Keeper, parts.Programs,
            new RunnerPorts(_inbox.Post, answer => Answer(parts.Inheritance.Settle(answer)), parts.Directing)
            {
                Serving = parts.Serving + (served => _stops!.Serve(served)),
                Running = parts.Programs.Record,
                AwaitHooks = parts.AwaitHooks,
            });
        _resets = new SocketResets(parts.Kernel, _log) { IsEnabled = parts.ResetsClients };
        _stops = new PlannedStops(start.Name, _groups, _resets, parts.Gate, parts.Lease, _inbox.Post);
        _holds = new HoldWatch(parts.Signals, _groups, _stops, parts.Lease);
        _lostHolders = new LostHolders(parts.Signals);
        _addresses = new AddressReports(start.Name, parts);
        _gateWatch = new GateWatch(parts.Kernel.Gate, parts.Gate, parts.Loggers.CreateLogger<GateWatch>());
    }

    /// <summary>Readable from any thread.</summary>
    public IReadOnlyList<string> PathWarnings => _paths.Warnings;

    public LatenessLog Lateness { get; } = new();

    /// <summary>Groups whose stop failed; complete once <see cref="HandOver"/> is true.</summary>
    public IReadOnlyList<string> NotStopped { get; private set; } = [];

    /// <summary>See <see cref="ClusterNode.Withdrawn"/>. Readable from any thread.</summary>
    public bool Withdrawn => _withdrawn;

    public void Start() => _thread = Threads.Start("loop", Run);

    /// <summary>From any thread: an input for the core.</summary>
    public void Post(NodeInput input) => _inbox.Post(() => _inputs.Enqueue(input));

    /// <summary>From any thread: a newer revision, verified and on disk.</summary>
    public void Post(RevisionStored revision)
    {
        var own = _parts.NewVips?.Own; // by the loop's next turn, they may be those of a later revision
        _inbox.Post(() =>
        {
            (_topology, _own) = (revision.Topology, own);
            Follow();
            _inputs.Enqueue(revision);
        });
    }

    public void Post(KeyRing keys, IReadOnlyList<HeartbeatKey> retired) => _inbox.Post(() => _parts.Packets.Use(keys, retired));

    /// <summary>From any thread: the revision held, for members that are behind.</summary>
    public void Post(RevisionParcel parcel) => _inbox.Post(() => _traffic.Revisions.Hold(parcel));

    void IRelayCarrier.Post(RelayMessage message) => _inbox.Post(() => _traffic.Send(message));

    public void Post(Drill drill) => _inbox.Post(() => _traffic.Drill = drill);

    /// <summary>From any thread: the other directors' hardware addresses.</summary>
    public void PassFrom(IReadOnlyList<PhysicalAddress> hardware) => _inbox.Post(() => _parts.Gate.PassFrom(hardware));

    /// <summary>From any thread: a carrier lost moves what hangs on it; an interface that came gets its paths.</summary>
    public void LinkChanged(Link link) => _inbox.Post(() =>
    {
        if (link is { Up: true, Carrier: true })
        {
            _paths.OpenMissing(LeaseClock.Now);
            _groups.CarrierBack(link.Name);
            return;
        }

        _groups.CarrierLost(link.Name, _topology);
    });

    public void PortChanged(string link, bool isDead) => _inbox.Post(() => _groups.PortChanged(link, isDead, _topology));

    /// <summary>
    /// Ends this loop between two steps and answers what another process needs to go on from there; null, and the loop goes on, when something is being
    /// started or stopped here all that time. From any thread.
    /// </summary>
    public NodeHandover? GivePlace(TimeSpan longest)
    {
        var given = new TaskCompletionSource<NodeHandover>();
        _inbox.Post(() =>
        {
            _inputs.Enqueue(new RestartPlanned());
            _placeWanted = given;
        });
        if (given.Task.Wait(longest))
            return given.Task.Result;
        var withdrawn = new TaskCompletionSource();
        _inbox.Post(() =>
        {
            _placeWanted = null;
            withdrawn.SetResult();
        });
        return Task.WaitAny(given.Task, withdrawn.Task) == 0 ? given.Task.Result : null; // a loop that has ended withdraws nothing
    }

    /// <summary>Begins the handover, unless it has begun; false when it is not over within that time.</summary>
    public bool HandOver(TimeSpan longest)
    {
        Post(new StopRequested());
        return _handedOver.Wait(longest);
    }

    public void Dispose()
    {
        _inbox.Post(() => _ending = true);
        _thread.Wait(TimeSpan.FromSeconds(2));
        _inbox.End();
        _resets.Dispose();
        _gateWatch.Dispose();
        _paths.Dispose();
        _waiter.Dispose();
        _handedOver.Dispose();
    }

    private void Run()
    {
        if (RealTime.TryRaise() is { SchedulingRefusal: { } refusal })
            LogNotRealTime(refusal);
        if (_start.Handover is { } handover)
            _groups.TakeOver(handover, _topology);
        else
            ClearUp();
        var now = LeaseClock.Now;
        _node = new ClusterNode(_start, now);
        Follow();
        Step(Tick.Instance, now);
        SampleHolds(now);
        _gateWatch.Start();
        _reportAt = LeaseClock.Now; // the time that the start took, with many VIPs a second, is no lateness of the loop
        while (!_ending)
            Turn();
        if (_nothingLeft && _parts.Keeper.RemoveParked(ReportInterval) && _parts.Keeper.Set.Count == 0)
            _parts.Gate.Remove();
    }

    // What an earlier life of this agent left.
    private void ClearUp()
    {
        var asLeft = FoundGroups.AsLeft(_topology, _start.Unedited);
        if (_start.Unedited.Count > 0) // the new filter does not cover a VIP that a deferred edit removes
            LeftOvers.Clear(_parts.Inheritance.Others(asLeft), _start.Name, _parts.Kernel, _parts.Keeper.Ownership, _parts.Events, _log);
        _parts.Gate.Install(_topology, _start.Name, _own?.Addresses);
        _parts.Gate.Rehearse();
        var others = _parts.Inheritance.Others(_topology);
        LeftOvers.Clear(others, _start.Name, _parts.Kernel, _parts.Keeper.Ownership, _parts.Events, _log);
        _parts.Keeper.Rehearse(VipFilterControl.VipsOf(others, _start.Name));
        foreach (var group in asLeft.Groups.Where(g => _start.LeftRunning.Contains(g.Name, StringComparer.Ordinal)))
            _groups.Find(group);
        foreach (var group in _topology.Groups.Where(g => _start.Unstopped.Any(left => left.Group == g.Name)))
            _groups.FindUnstopped(group);
    }

    private void Turn()
    {
        var deadline = Instant.Min(Instant.Min(_node.NextDeadline, _stops.Deadline), Instant.Min(_traffic.NextDeadline, _reportAt));
        _waiter.Wait(deadline.Ticks);
        var began = LeaseClock.Now;
        var now = began;
        if (now > deadline)
            Lateness.Met(now - deadline, now, TimeSpan.FromMilliseconds(_topology.Timing.KeepaliveMs));
        Receive();
        while (_inbox.TryTake(out var action))
            action();
        _stops.ReleaseIfDue(_topology);
        if (TakeInputs() is { } input)
            Step(input, now = LeaseClock.Now);
        if (now >= _node.NextDeadline)
            Step(Tick.Instance, now);
        if (now >= _traffic.NextDeadline)
            _traffic.Work(now);
        SampleHolds(began);
        if (now >= _reportAt || !ReferenceEquals(_node.Yields, _parts.Board.Yields))
            Report(now);
        if (_nothingLeft && (!_paths.Owes || now >= _farewellUntil))
            _handedOver.Set(); // the last word is on its way
        if (_placeWanted is { } wanted && _node.ReadyForRestart(now) && _node.HandOver() is { } handover)
        {
            _ending = true;
            _parts.Kernel.Gate.Release(); // else this process would undo what the next one installs
            wanted.SetResult(handover);
        }

        // Each turn anew: a loop that hangs lets the machine be reset.
        if (_parts.Watchdog is { } watchdog && _node.WatchdogInForce == watchdog.ResetsWithin)
            watchdog.EndFormerTimeout();
        _parts.Watchdog?.MayFeedUntil(!_node.MayFeedWatchdog(now) ? Instant.Past : _node.LeaseEnd > now ? _node.LeaseEnd : now + TimeSpan.FromMilliseconds(_topology.Timing.DeadtimeMs));
    }

    private void Receive()
    {
        _traffic.Begin();
        while (_traffic.TryReceive(_node.Roster, out var packet, out var path))
        {
            var now = LeaseClock.Now; // read after the packet: a promise counts from no earlier than its receipt
            if (!_traffic.Revisions.Awaits(_node.Roster[packet.Sender], now) || !_node.CanWaitFor(packet.Sender))
                Step(new PacketReceived(packet, path), now);
        }
    }

    // Answers that are there at once (a group without slow resources) are inputs of the same turn.
    private void Step(NodeInput input, Instant now)
    {
        while (true)
        {
            _node.Step(input, now, _effects);
            _parts.Gate.CollectStops();
            foreach (var effect in _effects)
                CarryOut(effect);
            _parts.Gate.CloseCollected();
            _stops.Begin(_topology);
            _effects.Clear();
            if (TakeInputs() is not { } next)
                return;
            (input, now) = (next, LeaseClock.Now);
        }
    }

    // All that waits is one step: 255 groups report their starts together.
    private NodeInput? TakeInputs()
    {
        if (_inputs.Count <= 1)
            return _inputs.TryDequeue(out var only) ? only : null;
        var batch = new InputBatch([.. _inputs]);
        _inputs.Clear();
        return batch;
    }

    private void CarryOut(Effect effect)
    {
        effect.DispatchTo(this);
        if (effect is not (SendHeartbeat or RenewLease or PersistState or AttributeStatus))
            _reportAt = Instant.Min(_reportAt, _reportedAt + ShortestReportInterval);
    }

    // Everything of the topology that lives outside the core.
    private void Follow()
    {
        _parts.Gate.Install(_topology, _start.Name, _own?.Addresses);
        _pathMembers.Follow(_topology, LeaseClock.Now);
        _holds.Follow(_topology);
    }

    private void FollowNewVips(NewVips vips)
    {
        if (vips.Any)
            vips.ServedByPeers(_node.VipsOfPeers());
        if (vips.Own is var own && ReferenceEquals(own.Topology, _topology) && own != _own && !own.Addresses.SetEquals(_own!.Addresses))
            _parts.Gate.Install(_topology, _start.Name, (_own = own).Addresses);
    }

    private void Report(Instant now)
    {
        if (_parts.DiskFails() != _diskFails)
            Step(new DiskChanged(_diskFails = !_diskFails), now = LeaseClock.Now);
        if (_parts.Gate.IsComplete != _filterIsComplete)
            Step(new FilterChanged(_filterIsComplete = !_filterIsComplete), now = LeaseClock.Now);
        _withdrawn = _node.Withdrawn;
        var before = GC.GetAllocatedBytesForCurrentThread();
        _parts.Counters.Highest("loop-allocated-bytes", before - _allocatedByReports);
        if (_parts.NewVips is { } vips)
            FollowNewVips(vips);
        _parts.Gate.Tidy(_parts.Keeper.Set);
        _reportedAt = now;
        _reportAt = now + ReportInterval;
        var report = _node.Report(now);
        _lostHolders.Follow(report, _topology, now);
        _parts.Board.Yields = _node.Yields;
        _parts.Board.Publish(report with { Addresses = _addresses.At(now, _topology) });
        _paths.Confirm(report.Peers);
        _pathMembers.Review(runsGroups: report.Groups.Any(group => !group.State.IsIdle()), now);
        _allocatedByReports += GC.GetAllocatedBytesForCurrentThread() - before;
    }

    [LoggerMessage(LogLevel.Information, "the loop's thread has no real-time priority: {Reason}")]
    private partial void LogNotRealTime(string reason);
}
