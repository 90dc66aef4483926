using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Agent.Host.Health.Verification;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Keeps the IPVS table equal to what is declared and what the checks say, on a thread of its own. What changes here is written at once; every few
/// seconds the table is read, to see what others did. It is warm on every director, so a failover only moves an address; except where this node is
/// itself a real server of a service: it must not balance what its peer already balanced, and until it runs the group it holds itself alone.
/// </summary>
public sealed partial class Director : IAsyncDisposable
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan TransitionInterval = TimeSpan.FromSeconds(1);

    /// <summary>A node that is slower than this joins the cluster without its table.</summary>
    private static readonly TimeSpan LongestWarmUp = TimeSpan.FromSeconds(10);

    /// <summary>Reading a large table takes at most this part of the time.</summary>
    private const int LookShare = 20;

    private readonly string _node;
    private readonly IKernel _kernel;
    private readonly IIpvs _ipvs;
    private readonly HealthMonitor _health;
    private readonly DirectorEvents _tell;
    private readonly Action _changed;
    private readonly ILogger _log;
    private readonly Worker _worker = new("director");
    private readonly TableKeeper _keeper;
    private readonly MaglevTables _maglev;
    private readonly HostForwarding _forwarding;
    private readonly DirectorMemory _memory;
    private readonly SyncDaemons _daemons;
    private readonly Transitions _transitions;
    private readonly RemovedServers _removed = new();
    private readonly AdmissionHost _selfTests;
    private readonly ServerAdmission _admission;
    private readonly ServiceShaper _shaper;
    private readonly StaleFlows _staleFlows = new();
    private readonly ConnectionTransfers _transfers;
    private readonly FailbackReadiness _readiness;
    private readonly HashSet<string> _outdated = new(StringComparer.Ordinal);
    private readonly LostNodes _lost = new();
    private readonly HashSet<string> _running = new(StringComparer.Ordinal);
    private readonly Lock _changesLock = new();
    private HashSet<string> _changes = new(StringComparer.Ordinal);
    private ClusterTopology? _topology;
    private DeclaredServices _declared = DeclaredServices.None;
    private Instant _nextLook = Instant.Past;
    private TableReport _report = new();
    private bool _isCold;
    private volatile bool _hasTable;
    private volatile bool _needsTable;

    /// <param name="inMemory">Simulates IPVS where the kernel's is unavailable; null: see <see cref="Unusable"/>.</param>
    /// <param name="changed">There is a new report.</param>
    public Director(string node, IKernel kernel, IIpvs? inMemory, TableMemory table, DirectorMemory memory,
        EventLog events, Action changed, ILoggerFactory loggers)
    {
        _node = node;
        _kernel = kernel;
        (Kind, _ipvs) = inMemory is null || kernel.Ipvs.Available ? (TableKind.Kernel, kernel.Ipvs) : (TableKind.Memory, inMemory);
        _hasTable = _ipvs.Available;
        _isCold = memory.Notes.Place != BootId.Of(kernel);
        memory.BeIn(BootId.Of(kernel));
        _memory = memory;
        _maglev = new MaglevTables(_ipvs, kernel.Settings, memory);
        _keeper = new TableKeeper(_ipvs, table, () => LeaseClock.Now) { Wrote = _maglev.Wrote };
        _forwarding = new HostForwarding(node, kernel, new ForwardingKeeper(kernel, memory, _ipvs));
        _daemons = new SyncDaemons(_ipvs, memory.Notes.SyncDaemons);
        _transitions = new Transitions(memory.Notes);
        _tell = new DirectorEvents(events);
        _changed = changed;
        _log = loggers.CreateLogger<Director>();
        _health = new HealthMonitor(events, ServerChanged, TimeProvider.System);
        _selfTests = new AdmissionHost(kernel, _ipvs, _health, _running, finish => Later(() => Admit(finish)))
        {
            Forwards = Kind == TableKind.Kernel || _ipvs is IForwardingTable,
            OwnAddresses = () => OwnAddresses,
        };
        _admission = new ServerAdmission(_selfTests, memory.Notes.Barred);
        _shaper = new ServiceShaper(_health, _transitions, _removed, _admission);
        _transfers = new ConnectionTransfers(node, kernel, () => Later(AdvanceReadiness), _log);
        _readiness = new FailbackReadiness(_health, _transfers, _shaper, Refresh, _log);
        Later(Turn);
    }

    /// <value>Readable from any thread.</value>
    internal IReadOnlySet<IPAddress> OwnAddresses => _forwarding.OwnAddresses;

    public TableKind Kind { get; }

    /// <value>An answer of <see cref="FailbackWaitsFor"/> has changed. Must not block.</value>
    internal Action? ReadinessChanged { get; init; }

    /// <value>Null: no facts are told.</value>
    internal ServiceSignals? Signals { get; init; }

    /// <summary>
    /// Why this node cannot balance and how to fix that; null: it can. Readable from any thread, and rechecked every 3 s.
    /// </summary>
    public Sentence? Unusable => _hasTable ? null : IpvsSupport.WhyUnavailable(_ipvs);

    /// <summary>This node is a director of some service.</summary>
    public bool Active { get; private set; }

    /// <summary>As of the last look. Readable from any thread.</summary>
    public TableReport Report => Volatile.Read(ref _report);

    public IReadOnlyList<CheckReport> Checks => [.. _health.Reports().Where(c => !_removed.Contains(c.Service, c.RealServer))];

    public IEnumerable<string> Warnings =>
        [.. IpvsWarnings, .. _forwarding.Trouble.Concat(_maglev.Trouble).Select(t => NodeWarning.Of(NodeWarning.Forwarding, t)),
            .. _daemons.Trouble.Concat(_transfers.Trouble).Select(t => NodeWarning.Of(NodeWarning.Sync, t))];

    /// <summary>Why a simulated table balances nothing, or not every service; null: it does, or it is the kernel's.</summary>
    internal Sentence? NotForwarding =>
        Kind != TableKind.Memory ? null : _ipvs is IForwardingTable forwarder ? forwarder.Trouble : IpvsSupport.Simulated;

    private string[] IpvsWarnings => _needsTable && (NotForwarding ?? Unusable) is { } reason
        ? [NodeWarning.NoIpvs, NodeWarning.Of(NodeWarning.Forwarding, reason)]
        : [];

    /// <summary>What it directs; nothing on other nodes.</summary>
    private DeclaredServices Services => Active ? _declared : DeclaredServices.None;

    /// <summary>The first call after a boot waits for the table, because a VIP without one would refuse its clients.</summary>
    public void WarmUp(ClusterTopology topology)
    {
        var isNeeded = _isCold && topology.VirtualServices.Count > 0 && topology.MayDirect(_node);
        _isCold = false;
        if (!isNeeded)
            return;
        var written = new TaskCompletionSource();
        Follow(topology);
        _worker.Post(written.SetResult);
        written.Task.Wait(LongestWarmUp, CancellationToken.None);
    }

    public void Follow(ClusterTopology topology) => Later(() =>
    {
        var before = Services;
        _topology = topology;
        Active = topology.MayDirect(_node);
        _declared = topology.Nodes.Any(n => n.Name == _node) ? new DeclaredServices(topology) : DeclaredServices.None;
        _needsTable = Active && topology.Groups.Any(g => g.Resources.OfType<DirectorResource>().Any());
        _transitions.Follow(Services);
        Signals?.Follow(Services, LeaseClock.Now);
        _removed.Follow(before, Services);
        _selfTests.Follow(topology, Services);
        _admission.Follow(Services);
        FollowChecks();
        _readiness.Follow(Services, hasSync: Kind == TableKind.Kernel);
        _forwarding.Follow(topology, _declared, LeaseClock.Now);
        if (_hasTable)
            KeepTemplateExpiry(); // a revision may end one server's drain and give another weight 0
        Refresh();
        MatchRemovedServers();
        Look();
        AdvanceReadiness();
    });

    /// <summary>The group runs here (true), or no more.</summary>
    public void Directing(string group, bool running) => Directing(group, running, since: LeaseClock.Now);

    private void Directing(string group, bool running, Instant since) => Later(() =>
    {
        if (!(running ? _running.Add(group) : _running.Remove(group)))
            return;
        if (running && _hasTable)
            Signals?.OnStarted(group, since);
        if (running && _topology is { } topology && _lost.Anticipate(Deadtime(topology), LeaseClock.Now))
            _health.Suspect(_lost.Servers(topology, Services));
        if (!running)
        {
            Signals?.OnStopped(group, LeaseClock.Now);
            _shaper.Released(group, LeaseClock.Now);
            _readiness.Restart(group);
        }

        _admission.Retest(group, LeaseClock.Now);
        Refresh();
        KeepDaemons();
        AdvanceReadiness();
    });

    /// <summary>Why a failback of the group to this node should wait; null: it need not. Safe from any thread.</summary>
    internal Sentence? FailbackWaitsFor(string group) => _readiness.WaitsFor(group);

    /// <summary>Safe from any thread.</summary>
    internal IEnumerable<ConditionReport> DeadServices(IReadOnlyList<Group> groups) =>
        DeadServiceCondition.Of(groups, Volatile.Read(ref _declared), _health);

    /// <summary>Safe from any thread.</summary>
    internal IReadOnlyDictionary<string, ServerReach> Reach() => DeadServiceCondition.Reach(Volatile.Read(ref _declared), _health);

    /// <summary>Sends the connections of a group that has just stopped here to the other directors. Does not block.</summary>
    /// <returns>False: the group has no connection sync, and <paramref name="done"/> is not called.</returns>
    internal bool HandOver(string group, Action done)
    {
        var transfer = _transfers.Of(group);
        transfer?.HandOver(group, done);
        return transfer is not null;
    }

    /// <summary>The peers as the heartbeat sees them now. Does not block.</summary>
    public void Hear(IReadOnlyList<PeerReport> peers, bool quorate = true)
    {
        var now = LeaseClock.Now;
        Later(() =>
        {
            if (_topology is { } topology && _lost.Hear(peers, Deadtime(topology), now))
                _health.Suspect(_lost.Servers(topology, Services));
            _transfers.Peers.Expect(peers.Where(peer => peer.Up && _topology?.MayDirect(peer.Node) == true).Select(p => p.Node), now);
            _readiness.SetQuorate(quorate);
            AdvanceReadiness();
        });
    }

    /// <summary>Does not block.</summary>
    internal void SeeTraffic(IReadOnlyList<ServerTraffic> servers) =>
        Later(() => Admit(() => _admission.SeeTraffic(servers, LeaseClock.Now)));

    /// <summary>Tries a service for real. On a thread of its own: it takes seconds.</summary>
    public Task<CommandResult> SelfTestAsync(string? service, string? server = null, IReadOnlyList<TrafficReport>? traffic = null)
    {
        var services = Volatile.Read(ref _declared);
        if (!Active || services.Find(service ?? "") is not { } declared)
            return Task.FromResult(CommandResult.Refused($"{_node} is not a director of the service {service}."));
        if (!_selfTests.Forwards || !_hasTable)
            return Task.FromResult(CommandResult.Refused($"IPVS is not available on {_node}, so the test cannot run."));
        var test = new SelfTest(_kernel, _ipvs, declared, services.Nodes) { Only = server, Traffic = traffic ?? [] };
        return Threads.Call("self-test", test.Run);
    }

    /// <summary>Null: this node has no table with the service that could send the test. Safe from any thread.</summary>
    internal OwnerTest? OwnerTestOf(string service)
    {
        var services = Volatile.Read(ref _declared);
        if (Kind != TableKind.Kernel || !_hasTable || services.Find(service) is not { } declared)
            return null;
        var servers = new ServerTest(_kernel, _ipvs, declared, services.Nodes);
        return new OwnerTest(_ipvs, declared, servers, server => _health.Works(declared.Service, server));
    }

    /// <summary>The table as it is now.</summary>
    public IpvsReading Read() => _ipvs.Read();

    public async ValueTask DisposeAsync()
    {
        await _health.DisposeAsync();
        _worker.Dispose();
        _transfers.Dispose();
    }

    // A refusal of the kernel to be read or written as a whole is no reason to end: it is tried again with the next look.
    private void Later(Action action) => _worker.Post(() =>
    {
        try
        {
            action();
        }
        catch (KernelException e)
        {
            LogKernel(e.Message);
        }
    });

    private static TimeSpan Deadtime(ClusterTopology topology) => TimeSpan.FromMilliseconds(topology.Timing.DeadtimeMs);

    private void KeepTemplateExpiry()
    {
        var isNeeded = Services.All.Any(NeedsTemplateExpiry);
        if (isNeeded != _forwarding.ExpiresTemplates)
        {
            _forwarding.ExpiresTemplates = isNeeded;
            KeepForwarding();
        }

        _shaper.TemplatesExpire = _kernel.Settings.Read(ForwardingPlan.ExpireTemplates) is not (null or "0");
    }

    /// <summary>A standby that is a real server gives the others weight 0, and must not send them what the owner has sent to it.</summary>
    private bool NeedsTemplateExpiry(DeclaredService declared)
    {
        if (declared.Service.Persistence is null)
            return false;
        var servesAsStandby = !_running.Contains(declared.Group.Name) && _forwarding.ForStandby(declared).IsServedBy(OwnAddresses);
        return servesAsStandby || _shaper.MustMoveClients(declared, _keeper.Wanted(declared.Key));
    }

    private void KeepForwarding()
    {
        try
        {
            _tell.Repaired(_forwarding.Keep());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogDisk(e.Message);
        }
    }

    private void Turn()
    {
        _worker.PostAt(LeaseClock.Now + TransitionInterval, () => Later(Turn));
        var hasDrainEnded = _forwarding.EndDrains(LeaseClock.Now);
        if (hasDrainEnded || _shaper.UnderWay)
            Refresh();
        if (_topology is not null && LeaseClock.Now >= _nextLook)
            Look();
        AlignHashing();
        _admission.Advance(LeaseClock.Now);
        _transfers.Greet();
        AdvanceReadiness();
    }

    private void Admit(Action learn)
    {
        learn();
        _admission.Advance(LeaseClock.Now);
    }

    private void AlignHashing() => _maglev.Align(Kind == TableKind.Kernel ? Services : DeclaredServices.None, LeaseClock.Now);

    // Called for every server whose verdict changes: one turn is enough for all that changed before it.
    private void ServerChanged(string service)
    {
        lock (_changesLock)
        {
            if (!_changes.Add(service) || _changes.Count > 1)
                return;
        }

        Later(RefreshChanged);
    }

    /// <summary>Touches nothing but the services concerned: however large the table is, a failed server leaves it at once.</summary>
    private void RefreshChanged()
    {
        HashSet<string> changes;
        lock (_changesLock)
            (changes, _changes) = (_changes, new HashSet<string>(StringComparer.Ordinal));
        if (!_hasTable)
            return;
        var drained = new List<Drained>();
        foreach (var declared in changes.Select(Services.Find).OfType<DeclaredService>())
        {
            var before = _keeper.Wanted(declared.Key);
            var entry = Wanted(declared, before, drained);
            _tell.Refused(_keeper.Want(entry));
            _tell.Changed(declared, before, entry);
        }

        Settle(drained);
        AdvanceReadiness();
    }

    /// <summary>Writes what changed in what is wanted.</summary>
    private void Refresh()
    {
        if (_topology is null || !_hasTable)
            return;
        var drained = new List<Drained>();
        _shaper.Advance(LeaseClock.Now);

        // A standby's table depends on the setting being on. Turning it off can wait, and must not delay the table of a takeover.
        if (!_forwarding.ExpiresTemplates)
            KeepTemplateExpiry();
        var before = Services.All.ToDictionary(s => s.Key, s => _keeper.Wanted(s.Key));
        var table = new IpvsTable([.. Services.All.Select(s => Wanted(s, before[s.Key], drained))]);
        _tell.Refused(_keeper.Want(table));
        foreach (var entry in table.Services)
            _tell.Changed(Services.Find(entry.Service.Key)!, before[entry.Service.Key], entry);
        Settle(drained);
    }

    private void Settle(List<Drained> drained)
    {
        KeepTemplateExpiry();
        AlignHashing();
        _admission.Advance(LeaseClock.Now);
        _tell.Drained(drained);
        if (drained.Count > 0)
            MatchRemovedServers();
        foreach (var group in _outdated)
            _transfers.Of(group)?.Request(group);
        _outdated.Clear();
        _nextLook = Instant.Min(_nextLook, LeaseClock.Now + TransitionInterval);
        Remember();
    }

    private IpvsServiceEntry Wanted(DeclaredService declared, IpvsServiceEntry? before, List<Drained> drained)
    {
        var standby = !_running.Contains(declared.Group.Name);
        if (standby)
            declared = _forwarding.ForStandby(declared);
        var standbyAddresses = standby && declared.IsServedBy(OwnAddresses) ? OwnAddresses : null;
        var entry = _shaper.Shape(declared, before, standbyAddresses, LeaseClock.Now, drained);
        // The connections of a server expired here when it left the table, but the owner may never have seen it fail.
        if (standby && before is not null && entry.Destinations.Count > before.Destinations.Count)
            _outdated.Add(declared.Group.Name);
        Signals?.Sample(declared, entry, _health, LeaseClock.Now);
        return entry;
    }

    private void FollowChecks()
    {
        _health.Follow(_removed.AddTo(Services));
        _health.Suspect(_lost.Servers(_topology!, Services));
    }

    private void MatchRemovedServers()
    {
        if (_hasTable && _removed.Match(Services, _keeper.Wanted))
            FollowChecks();
    }

    private void AdvanceReadiness()
    {
        if (_readiness.Advance(_running, LeaseClock.Now))
            ReadinessChanged?.Invoke();
    }

    /// <summary>Reads the table, puts right what others changed, and reports.</summary>
    private void Look()
    {
        var began = LeaseClock.Now;
        KeepForwarding();
        if (!FindTable())
        {
            _nextLook = began + LookInterval;
            return;
        }

        var templatesExpired = _shaper.TemplatesExpire;
        KeepTemplateExpiry();
        if (templatesExpired != _shaper.TemplatesExpire)
            Refresh();
        var findings = _keeper.Look(key => Services.Find(key)?.Drift ?? TableDrift.Repair);
        _selfTests.RemoveLeftOvers(findings.Reading.Table, began);
        _shaper.Look(Services, findings.Reading, began, _ipvs);
        _maglev.Look(Services, findings.Reading.Table);
        AlignHashing();
        _tell.Found(findings);
        KeepDaemons();
        _transfers.Correct(_staleFlows.Find(Services, findings.Reading.Table, _running, _shaper.IsLeaving, began));
        Remember();
        var report = TableText.Report(Active ? Kind : TableKind.None, Services, findings.Reading, _keeper.RefusedOf, TimeProvider.System.GetUtcNow()) with
        {
            Forwarded = Active && Kind == TableKind.Memory && NotForwarding is null ? true : null,
            SyncUnheard = _transfers.Peers.Unheard(began),
            Drift = [.. findings.Drift.Select(Sentence.Text)],
            SyncDaemons = _memory.Notes.SyncDaemons.Count == 0 ? [] : IpvsadmTools.Daemons(_ipvs.SyncDaemons()).Split('\n', StringSplitOptions.RemoveEmptyEntries),
        };
        Volatile.Write(ref _report, report);
        _changed();
        var now = LeaseClock.Now;
        _nextLook = now + TimeSpan.FromTicks(Math.Max(LookInterval.Ticks, (now - began).Ticks * LookShare));
    }

    // Each failed lookup makes the kernel run modprobe, so only nodes that need the table ask.
    private bool FindTable()
    {
        if (!_hasTable && _needsTable && _ipvs.Available)
        {
            _hasTable = true;
            Refresh();
        }

        return _hasTable;
    }

    private void KeepDaemons()
    {
        if (_hasTable && _topology is { } topology)
            _tell.Started(_daemons.Keep(Active ? SyncDaemons.For(topology, _running) : []));
        if (_hasTable && Kind == TableKind.Kernel)
            _transfers.Keep(Services, _running);
    }

    private void Remember()
    {
        try
        {
            _keeper.Remember();
            _memory.Write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogDisk(e.Message);
        }
    }

    [LoggerMessage(LogLevel.Error, "the IPVS table differs from the topology: {Reason}")]
    private partial void LogKernel(string reason);

    [LoggerMessage(LogLevel.Warning, "the director cannot record its changes in the state directory: {Reason}")]
    private partial void LogDisk(string reason);
}
