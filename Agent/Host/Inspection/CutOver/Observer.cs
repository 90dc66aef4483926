using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Directing;
using ClusterPortal.Agent.Host.Inspection.Readiness;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.Resources;
using ClusterPortal.Agent.Host.Resources.Kinds;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.CutOver;

/// <summary>
/// Observe mode. A node that has never been online, and has a predecessor or is on standby, changes nothing: it starts neither the loop
/// nor the director. The same holds for any node of a watched cluster. <see cref="Look"/> and <see cref="Join"/>
/// run on <see cref="Worker"/>.
/// </summary>
internal sealed class Observer(
    DaemonParts parts, AgentMemory memory, Inheritance inheritance, Director director, ProgramRunner programs, EventLog events)
        : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <summary>How long a look is good enough to join with.</summary>
    private static readonly TimeSpan LongestTrust = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _end = new();
    private volatile CutOverReport _report = new() { Observing = true };
    private Observation? _latest;
    private Instant _trustedUntil = Instant.Past;
    private bool _watching;
    private readonly TaskCompletionSource _decided = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public required CutOverFile File { get; init; }

    public KeepalivedState Keepalived { get; } = new(parts.Identity.Node, parts.Kernel, new(parts.State, parts.Time));

    public Worker Worker { get; } = new("cut-over");

    /// <value>Applies the revision that is held, once the node no longer observes.</value>
    public Action? Joining { get; set; }

    public required AcceptedVips Accepted { get; init; }

    public required AddressOwnership Ownership { get; init; }

    /// <value>This process has left the cluster and is about to start again. It must begin nothing.</value>
    public bool Released { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    public bool Observing => File.Record is { Observing: true };

    /// <value>Set when this process has ended observing.</value>
    public Adoption? Adoption { get; private set; }

    /// <value>Null for a node that neither observes nor has anything to hand back.</value>
    public CutOverReport? Report => File.Record switch
    {
        { Observing: true } record => _report with { Retired = Predecessor.Names(record.Retired) },
        { Retired.Count: > 0 } record => new CutOverReport { Retired = Predecessor.Names(record.Retired) },
        _ => null,
    };

    public bool DeclaredStandby => memory.Topology?.Nodes.Any(n => n.Name == parts.Identity.Node && n.Standby) == true;

    /// <value>Why nothing may end the observing, not even by force; null: something may.</value>
    public Sentence? ReasonToObserve => memory switch
    {
        { Topology.Incomplete: true } => ProblemRemedies.CompleteTopology,
        { Revision.ForWatching: true } => WatchedTopology.NotTakenOver,
        _ => null,
    };

    private bool IsWatcher => memory.Revision is { ForWatching: true };

    private bool Standby => memory.Standby || DeclaredStandby;

    public List<Predecessor> Predecessors() => parts.SeesPredecessors ? Predecessor.Find() : [];

    /// <summary>For commands alone, while this node observes. Linux-HA's heartbeat uses the same port and serial lines.</summary>
    public bool MayOpenPaths() =>
        Observing && !Released && Predecessors().Concat(File.Record!.Retired).All(one => one.Program != PredecessorProcess.LinuxHa);

    /// <summary>True: the topology must not be applied. Called with each revision, one at a time.</summary>
    /// <param name="succeeds">This process continues the loop of another.</param>
    public bool Holds(ClusterTopology topology, bool succeeds)
    {
        var released = Released;
        var isUndecided = !released && !_decided.Task.IsCompleted && !succeeds;
        var isNew = isUndecided && File.Load().Record is null && !parts.State.HasBeenOnline();
        if (isNew || (IsWatcher && !Observing))
            Decide(topology);
        _decided.TrySetResult();
        if (released)
            return true;
        if (!Observing)
            return false;
        Worker.Post(_watching ? Reconsider : Watch);
        return _watching = true;
    }

    /// <summary>The control socket opens first. An answer before the decision would call an observing node a member.</summary>
    public void WaitForDecision()
    {
        if (memory.Topology is not null)
            _decided.Task.Wait(TimeSpan.FromSeconds(5), CancellationToken.None);
    }

    /// <exception cref="KernelException">The host cannot be read.</exception>
    public Observation Look()
    {
        var topology = memory.Topology!;
        var around = new KindSurroundings(parts.Kernel, parts.Identity.Node, topology.Nodes.Count) { Copies = programs.Copies };
        var predecessors = Predecessors();
        var host = new HostFindings(topology, around, predecessors.Exists(p => p.Program == PredecessorProcess.Pacemaker), _end.Token);
        var masters = predecessors.Count > 0 || File.Record?.Retired is [_, ..] ? File.Record?.Masters ?? [] : [];
        host.Groups.AddRange(topology.Groups.Where(g => VrrpRoles.AreNeededFor(g) && masters.Contains(g.Name, StringComparer.Ordinal))
            .Select(group => new FoundGroup(group, [], [])));
        if (DrbdSetup.Of(topology, around.Node) is { Grade: "bad" } drbd)
            host.Differences.Insert(0, Sentence.Reported(drbd.Detail));
        _latest = new Observation(around.Node, host, predecessors);
        _report = _latest.Report(Standby, director.Unusable);
        _trustedUntil = LeaseClock.Now + LongestTrust;
        return _latest;
    }

    /// <summary>For the steps of a cut-over, after which nothing shows what keepalived was master of.</summary>
    public void RecordMasters()
    {
        if (!parts.SeesPredecessors || !memory.Topology!.Groups.Any(VrrpRoles.AreNeededFor))
            return;
        var masters = Keepalived.Masters(memory.Topology);
        File.Insist(record => record with { Masters = masters ?? (record.Retired.Count > 0 ? record.Masters : null) });
    }

    public Dictionary<string, IReadOnlyList<ConditionReport>> Rehearse() =>
        new ConditionRehearsal(parts.Identity.Node, parts.Kernel, memory.Redactor)
            .Run(memory.Topology!, director.Unusable);

    /// <summary>The host may have changed, so <see cref="Join"/> must not rely on the last look.</summary>
    public void Distrust() => _trustedUntil = Instant.Past;

    /// <summary>Ends observing and keeps what runs.</summary>
    /// <param name="owners">See <see cref="CutOver.Adoption.Owners"/>.</param>
    /// <param name="fresh">False: a recent look will do. Nodes that join together must not be held up by slow monitors.</param>
    /// <exception cref="IOException">The disk refuses, and nothing has changed.</exception>
    public void Join(IReadOnlyList<string> owners, bool fresh)
    {
        fresh |= LeaseClock.Now > _trustedUntil;
        var host = (fresh || !ReferenceEquals(_latest?.Host.Topology, memory.Topology) ? Look() : _latest!).Host;
        // The director then keeps servers out that the predecessor had found dead, until their first check.
        if (parts.Kernel.Ipvs.Available)
            new TableMemory(parts.State.TableFile).Write(HostFindings.Declared(parts.Kernel.Ipvs.Read().Table, host.Topology));
        foreach (var group in File.Record!.Retired.Count > 0 ? host.Topology.Groups : [])
            inheritance.Notified(group.Name, NotifyEvent.Stop);
        Ownership.Inherit(host.Groups.SelectMany(g => g.Addresses));
        Accepted.Add(File.Record.Retired.Count > 0
            ? AcceptedVips.Declared(host.Topology)
            : host.Groups.SelectMany(g => g.Addresses).Select(a => a.Address));
        foreach (var (group, addresses, _) in host.Groups.Where(g => g.IsComplete))
        {
            inheritance.Add(group.Name, addresses);
            inheritance.Notified(group.Name, NotifyEvent.Start);
            director.Directing(group.Name, running: group.Resources.Any(r => r is DirectorResource));
        }

        Adoption = new Adoption(host.Groups, host.Groups.Count == 0 ? owners : [])
        {
            Groups = FoundGroups.ToAdopt(host.Topology, host.Groups.Where(g => g.IsComplete).Select(g => g.Group)),
        };
        File.Change(record => record with { Observing = false, HandedBack = false, Standby = false, AllStandby = false, Masters = null });
        events.Emit(EventKind.ObservingEnded, EventSeverity.Info, ("groups", string.Join(", ", Adoption.Groups)));
        Joining?.Invoke();
    }

    public void Dispose()
    {
        _end.Cancel();
        Worker.Dispose();
        Keepalived.Dispose();
    }

    private void Decide(ClusterTopology topology)
    {
        var found = Predecessor.Names(Predecessors());
        if (found.Count == 0 && !Standby && !IsWatcher)
            return;
        File.Insist(_ => new CutOverRecord
        {
            Observing = true,
            HadPredecessor = found.Count > 0,
            Standby = Standby,
            AllStandby = Observation.AllStandby(topology),
        });
        _report = _report with { Predecessors = found };
        events.Emit(EventKind.ObservingStarted, EventSeverity.Info, ("predecessors", string.Join(", ", found)));
    }

    private void Watch()
    {
        // During a take-over no step may have to wait behind a slow monitor.
        if (File.Record!.Retired.Count == 0 || _latest is null)
            Reconsider();
        if (Observing)
            Worker.PostAt(LeaseClock.Now + Interval, Watch);
    }

    private void Reconsider()
    {
        if (!Observing)
            return;
        try
        {
            var seen = Look();
            if (!ReferenceEquals(seen.Host.Topology, memory.Topology))
                return; // the newer revision has queued a look of its own
            if (ReasonToObserve is null && seen.EndsObserving(File.Record!, Standby) && !_end.IsCancellationRequested)
            {
                Join([], fresh: false);
                return;
            }

            File.Insist(record => record with
            {
                HadPredecessor = record.HadPredecessor || seen.Predecessors.Count > 0,
                Standby = Standby,
                AllStandby = Observation.AllStandby(seen.Host.Topology),
            });
        }
        catch (Exception e) when (e is KernelException or IOException or UnauthorizedAccessException)
        {
            _report = _report with { Obstacles = [KeyedText.OrVerbatim(e.Message)] };
        }
    }
}
