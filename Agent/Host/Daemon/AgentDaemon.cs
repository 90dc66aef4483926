using ClusterPortal.Agent.Host.Daemon.Alerting;
using ClusterPortal.Agent.Host.Daemon.Changes;
using ClusterPortal.Agent.Host.Daemon.Commands;
using ClusterPortal.Agent.Host.Daemon.Loop;
using ClusterPortal.Agent.Host.Daemon.Monitoring;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Health;
using ClusterPortal.Agent.Host.Inspection;
using ClusterPortal.Agent.Host.Inspection.CutOver;
using ClusterPortal.Agent.Host.Peers;
using ClusterPortal.Agent.Host.Peers.Portal;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>Composes one node's agent, and fixes the order in which its parts start and stop.</summary>
internal sealed class AgentDaemon : IAsyncDisposable
{
    /// <summary>For notify hooks at shutdown, after everything is handed over.</summary>
    private static readonly TimeSpan LongestHooks = TimeSpan.FromSeconds(5);

    private readonly HandoverMemory _handovers = new();
    private readonly StatePart _state;
    private readonly VipsPart _vips;
    private readonly ResourcesPart _resources;
    private readonly PeersPart _peers;
    private readonly DirectingPart _directing;
    private readonly HealthPart _health;
    private readonly InspectionPart _inspection;
    private readonly DiskWatch _disk;
    private readonly LoopLifecycle _loop;
    private readonly RevisionFollower _revisions;
    private readonly RolloutDriver _rollouts;
    private readonly ActionDriver _actions;
    private readonly AlertDuty _alerts;
    private readonly OutageWitness _outages;

    public AgentDaemon(DaemonParts host)
    {
        // The parts, each from those before it.
        var cutOver = new CutOverFile(host.State);
        _state = new(host);
        _vips = new(_state);
        _resources = new(_state, isInCharge: () => cutOver.Record is not { Observing: true });
        _peers = new(_state);
        _directing = new(_state);
        var status = new StatusReporter(_state, _peers.Counters);
        _health = new(_state, _vips, _resources, _peers, _directing, status.Report);
        _inspection = new(_state, _vips, _resources, Director, cutOver.Load());

        // The loop that drives them, and its life: revisions, a restart in place, and the shutdown.
        var log = _state.Log<AgentDaemon>();
        _disk = new(host.State, Memory, _state.CoreWriter, _state.Disk);
        _loop = new(_state, LoopParts(), _vips, _health.Conditions);
        _revisions = new(Memory, _loop, _resources.LeftOvers, Director, _state.Disk, Observer, Follow, log);
        Replacement = new(host.State.Path, host.IncarnationText, _loop, new(_state.Disk, _revisions, Events, Memory, _state.CoreWriter),
            _state.Board, _resources.Programs, _vips, Events, _disk);
        Shutdown = new(_loop, _revisions, _resources.LeftOvers, _resources.Programs, _state.Board, host.Time);

        // The ways in: the control socket, other members, monitoring and the portal.
        View = new(status, _peers.NewClient(), _handovers);
        _outages = new(_state, View, _health.RepeatTests);
        _health.WhileTestFails(_outages.Wake);
        var commands = new NodeCommands(Memory, _loop, _state.Board, Director, Events.Flaps, _health, _vips.Delivery, View, host);
        _rollouts = new(host.State, () => Memory.Revision!, host.Time, log) { Events = Events };
        _actions = new(host.State.Path, _state.Node, host.Time, log);
        _alerts = new(_state, View, Members.Through(_peers.NewClient(), _state.Node, command => Control!.AnswerMember(command)));
        status.Sources = [_directing, _vips, _state, new LoopReport(_loop, commands, _disk), _resources, _health, _inspection, _alerts];
        Control = Commands(commands, status);
        _peers.Serve(Control.AnswerMember);
        Duties = new(status, _revisions, Control)
        {
            Held = () => new(Memory.MemberRevision, Memory.Keys),
            Judged = _loop.Judged,
            Signals = _state.Signals,
        };

        Startup.Announce(host.State, host.IncarnationText, Events, log);
        Startup.WarmUp(Memory.Topology, _state.Node, host.Kernel);
    }

    public EventLog Events => _state.Events;

    public AgentMemory Memory => _state.Memory;

    /// <value>The loop's latest, without the other parts' sections; null: it has made none yet.</value>
    public NodeReport? LatestReport => _state.Board.Latest;

    public Replacement Replacement { get; }

    public Shutdown Shutdown { get; }

    public CommandTable Control { get; }

    public MonitoredView View { get; }

    public PortalDuties Duties { get; }

    private Director Director => _directing.Director;

    private Observer Observer => _inspection.Observer;

    /// <summary>Begins with what is on disk, if there is anything.</summary>
    /// <param name="handover">From the process whose place this one takes.</param>
    public void Start(AgentHandover? handover = null)
    {
        var upgrade = new StateUpgrade(_state.Host.State, Memory, _vips.New.Accepted, _state.Disk);
        upgrade.AcceptDeclaredVips();
        _revisions.Start(handover); // may read the lost edits again
        upgrade.ListReplacedRevision();
        _inspection.Machine.Start();
        _disk.Works = Replacement.RejoinIfWithdrawn;
        _disk.Start();
        Events.Open(handover?.Events);
        if (Memory.IsStandalone)
            _rollouts.Resume();
    }

    /// <summary>The last step of a shutdown, after the handover.</summary>
    public void SayStopped(string reason)
    {
        _loop.End();
        _resources.Programs.Started?.Tidy();
        if (!Observer.Observing)
            _health.Hooks.Shutdown(LongestHooks);
        Events.Emit(EventKind.AgentStopped, EventSeverity.Info, ("reason", reason));
    }

    public async ValueTask DisposeAsync()
    {
        _alerts.Dispose();
        _rollouts.Dispose();
        _actions.Dispose();
        _inspection.Dispose();
        _loop.Dispose();
        _peers.Dispose();
        _health.Dispose();
        _outages.Dispose();
        _vips.Dispose();
        await _directing.DisposeAsync();
        _loop.ReleaseWatchdog();
        _resources.Dispose();
        _state.Dispose();
    }

    /// <summary>With each revision, after the VIPs, the conditions, the loop and the director have it.</summary>
    private void Follow(ClusterTopology topology)
    {
        _resources.Follow(topology);
        _inspection.Machine.LookNow();
        _alerts.Follow(topology);
        if (_loop.Current is not null)
            _health.Follow(topology);
        else if (Memory is { IsStandalone: true, Keys: { } keys } && Observer.MayOpenPaths())
            _peers.ObserverPaths.Follow(topology, keys);
        if (_loop.Current is null && Observer is { Observing: true, Released: false })
            Watch(topology);
        _state.Board.Changed();
    }

    private void Watch(ClusterTopology topology)
    {
        _inspection.WatchPredecessor();
        _health.TestVips(topology, WatchedVips.LongestFailover(topology));
    }

    private CommandTable Commands(NodeCommands here, StatusReporter status)
    {
        var (host, relay) = (_state.Host, _peers.NewClient());
        var release = new Release(host.Kernel, Observer, _loop, _vips.Keeper, _vips.Filter, _resources.Programs, Replacement);
        var cutOver = new CutOverCommands(Observer, Memory, _loop, _state.Board, release, here);
        Observer.Joining = () => EndObserving(cutOver);
        var cluster = new ClusterCommands(status, here, relay);
        return new(_state.Node, here, cluster, cutOver,
            new ControlRequests(host.Identity, host.IncarnationText, status, here, cluster, Director, cutOver, _handovers, Events),
            new ReplicaCommands(_state.Node, _resources.Replicas, status, cluster), Replacement, _inspection.Drafts,
                _resources.Coordinated,
            _inspection.SupportFiles, () => Memory.Redactor, _alerts,
            new RecoverySteps(status, here, relay, _resources.Coordinated, _resources.Fencing.Runner), _health.Unserved,
            new(host.State, Memory, _revisions, status, relay, followsFile: host.FileWarnings is not null),
            new ConnectionLister(_state.Node, host.Kernel.Ipvs, () => Memory.Topology, host.Time), _rollouts, _actions, _peers.Clocks);
    }

    private void EndObserving(CutOverCommands cutOver)
    {
        _peers.ObserverPaths.Dispose();
        _revisions.Resume();
        _inspection.EndWatch();
        if (_state.Host.Watchdog is not null && Observer.Adoption is { DefersWatchdog: true })
            cutOver.ArmWatchdogLater(() => Replacement.Restart());
    }

    /// <summary>Which part carries out each effect of the core.</summary>
    private LoopParts LoopParts() => new()
    {
        Kernel = _state.Host.Kernel,
        Loggers = _state.Host.Loggers,
        PortalIsAway = _state.Host.PortalIsAway,
        ResetsClients = _state.Host.ResetsClients,
        Events = Events,
        Signals = _state.Signals,
        Board = _state.Board,
        Lease = _state.Lease,
        Persist = _state.CoreWriter.Persist,
        DiskFails = () => _disk.Fails,
        Gate = _vips.Filter,
        Keeper = _vips.Keeper,
        Inheritance = _vips.Inheritance,
        NewVips = _vips.New,
        OtherClusters = _vips.Pair.OtherClusters,
        Serving = _vips.Delivery.Serve,
        Programs = _resources.Programs,
        Fencing = _resources.Fencing.Runner,
        ReplicaChanged = _resources.Replicas.Take,
        AttributesChanged = _resources.Coordinated.Take,
        Packets = _peers.Packets,
        Counters = _peers.Counters,
        Relayed = _peers.Take,
        RevisionReceived = (parcel, sender) => _revisions.TakeFromMember(parcel, sender),
        Directing = Director.Directing,
        HandOverConnections = Director.HandOver,
        Notify = _health.Hooks.Run,
        AwaitHooks = _health.Hooks.Await,
    };
}
