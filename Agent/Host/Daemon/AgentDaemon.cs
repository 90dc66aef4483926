using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Checks;
using ClusterPortal.Agent.Host.Conditions;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Heartbeat;
using ClusterPortal.Agent.Host.Loop;
using ClusterPortal.Agent.Host.Portal;
using ClusterPortal.Agent.Host.Readiness;
using ClusterPortal.Agent.Host.Relay;
using ClusterPortal.Agent.Host.Replication;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Coordinated;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.Succession;
using ClusterPortal.Agent.Host.Support;
using ClusterPortal.Agent.Host.Verification;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Composes one node's agent, and fixes the order in which its parts start and stop.</summary>
internal sealed class AgentDaemon : IAsyncDisposable
{
    /// <summary>For notify hooks at shutdown, after everything is handed over.</summary>
    private static readonly TimeSpan LongestHooks = TimeSpan.FromSeconds(5);

    private readonly AgentCounters _counters = new();
    private readonly ReportBoard _board = new();
    private readonly LeaseClock _lease = new();
    private readonly Worker _disk = new("disk");
    private readonly Worker _relayWork = new("relay");
    private readonly CoreStateWriter _coreState;
    private readonly DiskWatch _diskWatch;
    private readonly RelayClient _relayClient;
    private readonly RelayClient _monitorRelay;
    private readonly RelayServer _relayServer;
    private readonly RelayOnlyPaths _relayPaths;
    private readonly AddressKeeper _keeper;
    private readonly VipFilterControl _gate;
    private readonly DuplicateWatch _duplicates;
    private readonly NewVips _newVips;
    private readonly PairEvidence _pair;
    private readonly VipDelivery _delivery;
    private readonly ProgramRunner _programs;
    private readonly LeftOverPrograms _leftOvers;
    private readonly NodeFencing _fencing;
    private readonly MachineWatch _machine;
    private readonly Director _director;
    private readonly PingWatch _pings;
    private readonly VipVerifier? _verifier;
    private readonly UnservedGroups _unserved;
    private readonly ReplicaWatch _replicas;
    private readonly CoordinatedCopies _coordinated;
    private readonly ConditionWatch _conditions;
    private readonly NotifyRunner _hooks;
    private readonly LoopLifecycle _loop;
    private readonly RevisionFollower _revisions;
    private readonly Inheritance _inheritance;
    private readonly Observer _observer;

    public AgentDaemon(DaemonParts parts)
    {
        var (node, state, kernel, time, loggers) = (parts.Identity.Node, parts.State, parts.Kernel, parts.Time, parts.Loggers);
        var log = loggers.CreateLogger<AgentDaemon>();
        Events = new EventLog(() => EventSpool.Open(state.EventsFolder), new HybridClock(time), time, loggers.CreateLogger("event"))
        {
            Clean = one => state.Secrets.Redactor.Clean(one),
        };
        Memory = new AgentMemory(state, parts.Identity, Events);
        _coreState = new CoreStateWriter(state, parts.Identity.AgentId, _disk, log);
        _diskWatch = new DiskWatch(state, Memory, _coreState, _disk);
        _keeper = new AddressKeeper(kernel, _lease, Events, loggers.CreateLogger<AddressKeeper>());
        _inheritance = new Inheritance(new KernelFilter(kernel.Gate, loggers.CreateLogger<KernelFilter>()), kernel, _keeper);
        (_gate, _pair) = (new VipFilterControl(_inheritance, _lease, Events), ComposePair(parts));
        (_duplicates, _newVips, _delivery) = (ComposeDuplicateWatch(parts), ComposeNewVips(parts), ComposeDelivery(parts));
        _director = new Director(node, kernel, parts.InMemoryTable, new TableMemory(state.TableFile),
            new DirectorMemory(state.DirectorFile), Events, _board.Changed, loggers)
        {
            ReadinessChanged = () => _conditions?.LookSoon(),
        };
        _board.Published += report => _director.Hear(report.Peers, report.Membership.Quorate);
        var records = StartedResources.FolderOf(parts.Identity.AgentId);
        var copies = new PromotableCopies(state.ToolFolder, records, () => Memory.Topology) { Started = new StartedResources(records) };
        state.Secrets.Include(copies.Started.Read());
        (_replicas, _coordinated) = (ComposeReplicaWatch(parts, copies), ComposeCoordinated(parts, copies, records));
        _programs = ComposePrograms(parts, copies);
        _leftOvers = new LeftOverPrograms(_programs, node, keep: parts.Watchdog is null, loggers.CreateLogger<LeftOverPrograms>())
        {
            Unrecorded = state.PredatesStartRecords(),
            RecordsComplete = state.NoteStartRecords,
        };
        _fencing = new NodeFencing(parts, Events, _board, () => _conditions?.LookSoon(), () => _leftOvers.Left.Count > 0);
        _machine = ComposeMachineWatch(parts);
        (_pings, _verifier, _unserved) = (new PingWatch(parts.Ping, Events, PostToLoop), ComposeVerifier(parts), ComposeUnserved());
        _conditions = ComposeConditions(parts, copies);
        copies.ScoreChanged = _conditions.LookNow;
        _hooks = new NotifyRunner(node, () => Memory.Topology, () => _conditions.Reports, Events, records);

        _loop = new LoopLifecycle(parts, ComposeLoop(parts), Memory, _conditions, _duplicates, _delivery);
        _observer = ComposeObserver(parts);
        _revisions = new RevisionFollower(Memory, _loop, _leftOvers, _director, _disk, _observer, TopologyApplied, log);
        var commands = new NodeCommands(Memory, _loop, _board, _director, Events.Flaps, _unserved, _delivery, time);
        var status = ComposeStatus(parts, commands);
        Replacement = new Replacement(state.Path, parts.IncarnationText, _loop,
            new StateWriters(_disk, _revisions, Events, Memory, _coreState), _board, _keeper, _programs, _gate, Events, _diskWatch, log);
        Shutdown = new Shutdown(_loop, _revisions, _leftOvers, _programs, _board, time);
        (_relayClient, _relayPaths) = (ComposeRelayClient(), ComposeRelayPaths(parts));
        var cluster = new ClusterCommands(status, commands, _relayClient);
        (var cutOver, View) = (ComposeCutOver(parts, commands), new(status, _monitorRelay = ComposeRelayClient()));
        var control = new ControlRequests(parts.Identity, parts.IncarnationText, status, commands, cluster, _director, cutOver);
        Control = new CommandTable(node, commands, cluster, cutOver, control, new(node, _replicas, status, cluster), Replacement,
            new DraftChecker(kernel, _keeper.Ownership, parts.Ping, time) { Probes = parts.ProbesVips },
            _coordinated, () => NodeFiles.Collect(state.Path, state.Secrets),
            () => Memory.Redactor, _unserved, new(state, Memory, _revisions, status, _relayClient));
        _relayServer = new RelayServer(node, () => Memory.Keys, _relayWork.Post, Control.AnswerMember);
        Duties = new PortalDuties(status, _revisions, Control) { Held = () => new(Memory.Revision, Memory.Keys), Judged = _loop.Judged };

        Startup.Announce(state, parts.IncarnationText, Events, log);
        Startup.WarmUp(Memory.Topology, node, kernel);
    }

    public EventLog Events { get; }

    public AgentMemory Memory { get; }

    public Replacement Replacement { get; }

    public Shutdown Shutdown { get; }

    public CommandTable Control { get; }

    public MonitoredView View { get; }

    public PortalDuties Duties { get; }

    /// <summary>Begins with what is on disk, if there is anything.</summary>
    /// <param name="handover">From the process whose place this one takes.</param>
    public void Start(AgentHandover? handover = null)
    {
        _revisions.Start(handover);
        _machine.Start();
        _diskWatch.Works = Replacement.RejoinIfWithdrawn;
        _diskWatch.Start();
        Events.Open(handover?.Events);
    }

    /// <summary>The last step of a shutdown, after the handover.</summary>
    public void SayStopped(string reason)
    {
        _loop.End();
        _programs.Started?.Tidy();
        if (!_observer.Observing)
            _hooks.Shutdown(LongestHooks);
        Events.Emit(EventKind.AgentStopped, EventSeverity.Info, ("reason", reason));
    }

    public async ValueTask DisposeAsync()
    {
        _observer.Dispose();
        _relayPaths.Dispose();
        _loop.Dispose();
        _pings.Dispose();
        _verifier?.Dispose();
        _unserved.Dispose();
        _replicas.Dispose();
        _newVips.Dispose();
        _pair.Dispose();
        _delivery.Dispose();
        _conditions.Dispose();
        _hooks.Dispose();
        _duplicates.Dispose();
        await _director.DisposeAsync();
        _loop.ReleaseWatchdog();
        _fencing.Dispose();
        _machine.Dispose();
        _leftOvers.Dispose();
        _programs.Dispose();
        _keeper.Dispose();
        _disk.Dispose();
        _relayWork.Dispose();
        _relayClient.Dispose();
        _monitorRelay.Dispose();
        Events.Dispose();
        _board.Dispose();
    }

    private MachineWatch ComposeMachineWatch(DaemonParts parts)
    {
        var names = parts.Resolves is { } resolves ? new NameWatch(resolves) : null;
        return new(parts.Identity.Node, parts.Kernel, names, () => Memory.Topology, _board.Changed) { Watchdog = parts.Watchdog?.Device };
    }

    private VipVerifier? ComposeVerifier(DaemonParts parts) => parts.VipClient is not { } open ? null
        : new(parts.Identity.Node, open(), new(parts.State, _disk), parts.Time, _board.Changed, parts.Loggers.CreateLogger<VipVerifier>());

    private RelayClient ComposeRelayClient() => new(() => Memory.Keys, SendRelayed, () => LeaseClock.Now);

    private RelayOnlyPaths ComposeRelayPaths(DaemonParts parts) => new(parts.Identity.Node,
        () => new PacketGate(parts.Identity.ClusterId, Events.Clock, new()), TakeRelayed, parts.Loggers.CreateLogger<PathSet>());

    private UnservedGroups ComposeUnserved() => new(ComposeRelayClient(), () => Duties.Status.Report(), () => _conditions.LookSoon());

    private Observer ComposeObserver(DaemonParts parts) =>
        new(parts, Memory, _inheritance, _director, _programs, Events) { Accepted = _newVips.Accepted, Ownership = _keeper.Ownership };

    private NewVips ComposeNewVips(DaemonParts parts)
    {
        var accepted = new AcceptedVips(parts.State, Memory, _disk);
        var vips = new NewVips(parts.Identity.Node, parts.Kernel, _keeper, accepted, () => _conditions?.LookSoon())
        {
            Probes = parts.ProbesVips,
        };
        _keeper.Veto = vips.Refusal;
        return vips;
    }

    private PairEvidence ComposePair(DaemonParts parts) =>
        new(parts, Memory, _keeper, _board, () => _loop?.Current, () => _conditions?.LookSoon());

    private VipDelivery ComposeDelivery(DaemonParts parts) =>
        new(parts, _keeper, _lease, Events, _board, () => _conditions?.LookSoon());

    private DuplicateWatch ComposeDuplicateWatch(DaemonParts parts) =>
        new(parts.Kernel, _keeper, _lease, Events, parts.Loggers.CreateLogger<DuplicateWatch>())
        {
            Split = _pair.SharedVips,
            CanBeProbed = vip => _delivery.CanBeProbed(vip),
            Networks = new VipNetworks(parts.Kernel, () => _keeper.Held,
                () => Memory.Topology is { } topology ? VipFilterControl.VipsOf(topology, parts.Identity.Node) : []),
            Foreign = new ForeignAddresses(parts.Kernel, _keeper,
                () => Memory.Topology is { } topology && !_inheritance.IsPending
                    ? VipFilterControl.VipsOf(topology, parts.Identity.Node) : [],
                parts.Loggers.CreateLogger<ForeignAddresses>()),
        };

    private ConditionWatch ComposeConditions(DaemonParts parts, PromotableCopies copies)
    {
        var needs = new HostNeeds(vips => ServiceAddresses.ResolveAll(vips, parts.Kernel), () => _director.Unusable)
        {
            DirectorWaitsFor = _director.FailbackWaitsFor,
            NewVip = group => _pair.LoneStart.ObstacleTo(group, _newVips.Accepted) ?? _newVips.ObstacleTo(group),
        };
        return new ConditionWatch(parts.Identity.Node, parts.Kernel, needs, Events, parts.Time, PostToLoop)
        {
            Rating = clone => _coordinated.Rate(clone) ?? copies.Rate(clone),
            Access = (topology, groups) =>
                [.. _fencing.Unfencing.Look(topology, groups), .. _coordinated.Obstacles(groups)],
            Delivery = groups => _delivery.Conditions(groups).Concat(_director.DeadServices(groups)).Concat(_unserved.Conditions(groups)),
        };
    }

    private StatusReporter ComposeStatus(DaemonParts parts, NodeCommands commands) => new(
        parts.IncarnationText, Memory, _loop, _board, _counters,
        new StatusSources(_director, _pings, _programs, _conditions, _fencing.Watch, _machine, _observer, Events, _delivery, _verifier,
            _coordinated),
        new NodeWarnings(parts.State, Memory, Events, _loop, commands, _director, _gate, _duplicates, _leftOvers, parts.SettingsProblems)
        {
            Disk = _diskWatch,
            Replicas = _replicas,
            NewVips = _newVips,
            Pair = _pair,
        },
        parts.Time);

    private ReplicaWatch ComposeReplicaWatch(DaemonParts parts, PromotableCopies copies)
    {
        var watch = new ReplicaWatch(parts.Identity.Node, parts.Time, Events, PostToLoop, () => _conditions?.LookSoon())
        {
            IsInCharge = () => !_observer.Observing,
        };
        (copies.Judge, copies.Verify) = (watch.Rate, watch.Verify);
        return watch;
    }

    private CoordinatedCopies ComposeCoordinated(DaemonParts parts, PromotableCopies copies, string records)
    {
        var around = new CopySurroundings(new(parts.Identity.Node, copies.Thread, PostToLoop), copies.Thread, () => Memory.Topology,
            Path.Combine(parts.State.ToolFolder, "coordinated"), Path.Combine(records, "copies"), () => _conditions?.LookNow());
        var coordinated = new CoordinatedCopies(around, () => copies.Started?.Read() ?? []);
        (copies.Coordinated, Events.Flaps.IsCopy) = (coordinated.MachineOf, coordinated.IsCopyOrRole);
        return coordinated;
    }

    private ProgramRunner ComposePrograms(DaemonParts parts, PromotableCopies copies) =>
        new(parts.Kernel, parts.Identity.Node, () => Memory.Topology?.Nodes.Count ?? 1, _board.Changed, parts.Time)
        {
            RouteRestored = (group, route) => Events.Emit(EventKind.RouteRestored, EventSeverity.Warning,
                ("group", group), ("resource", route.Name), ("destination", (route as RouteResource)?.Destination ?? route.Identity)),
            LeftOverStopped = (group, resource) => Events.Emit(EventKind.LeftOverStopped, EventSeverity.Warning,
                ("group", group), ("resource", resource.Name)),
            Started = copies.Started,
            Log = parts.Loggers.CreateLogger<ProgramRunner>(),
            Copies = copies,
            WaitForAccess = (group, resource) => _fencing.Unfencing.WaitForAccess(group, resource),
            Order = ShutdownOrder.Here(parts.Loggers.CreateLogger<ShutdownOrder>()),
        };

    private CutOverCommands ComposeCutOver(DaemonParts parts, NodeCommands commands)
    {
        var release = new Release(parts.Kernel, _observer, _loop, _keeper, _gate, _programs, Replacement);
        var cutOver = new CutOverCommands(_observer, Memory, _loop, _board, release, commands);
        _observer.Joining = () =>
        {
            _relayPaths.Dispose();
            _revisions.Resume();
            if (parts.Watchdog is not null && _observer.Adoption is { DefersWatchdog: true })
                cutOver.ArmWatchdogLater(() => Replacement.Restart());
        };
        return cutOver;
    }

    private LoopParts ComposeLoop(DaemonParts parts) => new()
    {
        Kernel = parts.Kernel,
        Packets = new PacketGate(parts.Identity.ClusterId, Events.Clock, _counters),
        Counters = _counters,
        Events = Events,
        Board = _board,
        Gate = _gate,
        Keeper = _keeper,
        Inheritance = _inheritance,
        NewVips = _newVips,
        OtherClusters = _pair.OtherClusters,
        Programs = _programs,
        Fencing = _fencing.Runner,
        Lease = _lease,
        Persist = _coreState.Persist,
        DiskFails = () => _diskWatch.Fails,
        PortalIsAway = parts.PortalIsAway,
        RevisionReceived = (parcel, sender) => _revisions.TakeFromMember(parcel, sender),
        Relayed = TakeRelayed,
        Directing = _director.Directing,
        Serving = _delivery.Serve,
        HandOverConnections = _director.HandOver,
        ResetsClients = parts.ResetsClients,
        Notify = _hooks.Run,
        AwaitHooks = _hooks.Await,
        ReplicaChanged = _replicas.Take,
        AttributesChanged = _coordinated.Take,
        Loggers = parts.Loggers,
    };

    private RelayMessage? TakeRelayed(RelayMessage message, Instant now)
    {
        _relayClient.Take(message);
        _monitorRelay.Take(message);
        _unserved.Relay.Take(message);
        return _relayServer.Take(message, now);
    }

    private void SendRelayed(RelayMessage message)
    {
        if (_loop.Current is { } loop)
            loop.Post(message);
        else
            _relayPaths.Send(message);
    }

    private void PostToLoop(NodeInput input) => _loop.Current?.Post(input);

    private void TopologyApplied(ClusterTopology topology)
    {
        _fencing.Watch.Follow(topology);
        _replicas.Follow(topology);
        _machine.LookNow();
        if (_loop.Current is not null)
        {
            _pings.Follow(topology.PingGroups, topology.Quorum.PingGroup);
            _verifier?.Follow(topology);
            _unserved.Follow(topology);
        }
        else if (Memory is { IsStandalone: true, Keys: { } keys } && _observer.MayOpenPaths())
        {
            _relayPaths.Follow(topology, keys);
        }

        _board.Changed();
    }
}
