using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Agent.Simulation.Hosts;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation;

/// <summary>
/// One run of the agent on a machine: feeds the node one input at a time and carries out its effects in order. Whatever touches more than
/// a socket takes a moment, in which the process may be stopped (SIGSTOP) or killed.
/// </summary>
public sealed partial class AgentProcess
{
    /// <summary>Datagrams beyond this wait in no socket buffer.</summary>
    private const int InputsMax = 2_000;

    private readonly Cluster _cluster;
    private readonly Machine _machine;
    private readonly Queue<(object What, int Path)> _inputs = new();
    private readonly Queue<Effect> _effects = new();
    private readonly List<Effect> _produced = [];
    private readonly List<Action> _onResume = [];
    private readonly byte[] _buffer = new byte[HeartbeatCodec.MaxLength];
    private readonly KeyChoice _keys = new();
    private readonly List<int> _sealWith = [];
    private readonly VipFilterControl _gate;
    private readonly GroupRunner _groups;
    private readonly PlannedStops _stops;
    private readonly Action _pump;
    private HeartbeatReader? _reader;
    private Instant _timerFor = Instant.Never;
    private bool _pumpPending;
    private long _diskFreeAt;
    private StatePersisted? _refused;
    private (long Since, int Count) _ticks;

    public AgentProcess(Cluster cluster, Machine machine, NodeStart start)
    {
        ArgumentNullException.ThrowIfNull(start);
        (_cluster, _machine) = (cluster, machine);
        Incarnation = start.Incarnation;
        IsReplacement = start.Handover is not null;
        Core = new ClusterNode(start, machine.Now);
        Lease = new LeaseWitness(this);
        (_filter, _addresses, _programs) = (new SimulatedFilter(machine), new SimulatedAddresses(this), new SimulatedPrograms(this));
        _needs = new HostNeeds(_addresses.Places, () => null);
        _gate = new VipFilterControl(_filter, _addresses, this);
        _groups = new GroupRunner(_addresses, _gate, _addresses, machine.Copy ?? (IProgramRunner)_programs,
            new RunnerPorts(OnLoop, Answer, (_, _) => { })
            {
                Serving = Serve,
                Running = machine.Record,
                AwaitHooks = AwaitHooks,
            });
        _stops = new PlannedStops(machine.Name, _groups, new SimulatedResets(this, AwaitResets), _gate, _addresses, ThenRelease);
        Decisions = new DecisionChecker(this);
        _pump = Pump;
        Follow(start.Topology);
        Enqueue(new FilterChanged(_filter.IsComplete));
        ArmTimer();
    }

    public ClusterNode Core { get; }

    public ulong Incarnation { get; }

    /// <value>It took the place of a running agent, with its groups.</value>
    public bool IsReplacement { get; }

    public Machine Machine => _machine;

    public Cluster Cluster => _cluster;

    /// <value>What this node's right to run really is, reckoned from the packets alone.</value>
    public LeaseWitness Lease { get; }

    internal DecisionChecker Decisions { get; }

    public bool Alive { get; private set; } = true;

    public bool Paused { get; private set; }

    /// <value>True time.</value>
    public long ResumedAt { get; private set; } = long.MinValue / 2;

    /// <value>Called once, between the decision to add, open or renew a VIP and the kernel call.</value>
    public Action? BeforeNextCall { get; set; }

    public void Kill() => Alive = false;

    /// <summary>Null while there is something left to do.</summary>
    public NodeHandover? HandOver() => _effects.Count == 0 && _inputs.Count == 0 && BeforeNextCall is null ? Core.HandOver() : null;

    public void TakeOver(AgentProcess old, NodeHandover handover)
    {
        ArgumentNullException.ThrowIfNull(old);
        ArgumentNullException.ThrowIfNull(handover);
        Lease.Inherit(old.Lease);
        _groups.TakeOver(handover, _machine.Topology);
        Begin(handover.Groups.Where(group => group.State == GroupState.Started).Select(group => group.Group));
    }

    /// <summary>Groups whose services an earlier life left running.</summary>
    public void Find(NodeStart start)
    {
        ArgumentNullException.ThrowIfNull(start);
        var (leftRunning, unstopped) = (start.LeftRunning, start.Unstopped);
        foreach (var group in _machine.Topology.Groups.Where(group => unstopped.Any(left => left.Group == group.Name)))
            _groups.FindUnstopped(group);
        foreach (var group in FoundGroups.AsLeft(start.Topology, start.Unedited).Groups.Where(group => leftRunning.Contains(group.Name)))
            _groups.Find(group);
        Begin(leftRunning);
    }

    public void Pause()
    {
        _cluster.Trace.Add(8, _machine.Index);
        _cluster.Trace.Write(_machine.Name, $"SIGSTOP");
        Paused = true;
    }

    /// <summary>At the worst moment: a VIP is about to be added, opened or renewed.</summary>
    public void PauseInNextCall() => BeforeNextCall = Pause;

    public void Resume()
    {
        BeforeNextCall = null;
        if (!Paused)
            return;
        _cluster.Trace.Add(9, _machine.Index);
        _cluster.Trace.Write(_machine.Name, $"SIGCONT");
        Paused = false;
        ResumedAt = _cluster.Scheduler.Now;
        foreach (var action in _onResume.ToArray())
            _cluster.Scheduler.After(TimeSpan.Zero, () => Guarded(action));
        _onResume.Clear();
        PumpAfter(TimeSpan.Zero);
    }

    public void Enqueue(NodeInput input)
    {
        _inputs.Enqueue((input, 0));
        PumpAfter(TimeSpan.Zero);
    }

    /// <summary>An agent at rest takes a packet at once.</summary>
    public void Enqueue(Datagram packet, int path)
    {
        if (!Paused && !_pumpPending && _inputs.Count == 0 && _effects.Count == 0)
            Hear(packet, path);
        else if (_inputs.Count < InputsMax)
            _inputs.Enqueue((packet, path));
        if (_effects.Count > 0)
            PumpAfter(Moment);
    }

    /// <summary>Only while the process lives, and not before it goes on.</summary>
    public void Guarded(Action action)
    {
        ArgumentNullException.ThrowIfNull(action);
        if (!Alive)
            return;
        if (Paused)
            _onResume.Add(action);
        else
            action();
    }

    /// <summary>The same for what it does on its machine.</summary>
    public void Work(Action action) => Guarded(() =>
    {
        _cluster.BeforeWork?.Invoke(_machine);
        if (Alive)
            action();
    });

    /// <summary>The time between two things that a process does.</summary>
    public TimeSpan Moment => _cluster.HostRandom.Between(TimeSpan.FromMicroseconds(1), TimeSpan.FromMicroseconds(60));

    /// <summary>The clock was read for a kernel call, which follows now or after a pause.</summary>
    public void CallFollows()
    {
        var action = BeforeNextCall;
        BeforeNextCall = null;
        action?.Invoke();
    }

    private void Begin(IEnumerable<string> running)
    {
        foreach (var group in running)
            _orders[group] = (0, GroupState.Started);
        _gate.Install(_machine.Topology, _machine.Name);
        LookAtHost();
        if (_machine.Link != LinkState.Up)
            LinkChanged();
    }

    private void OnLoop(Action action)
    {
        _inputs.Enqueue((action, 0));
        PumpAfter(TimeSpan.Zero);
    }

    private void PumpAfter(TimeSpan delay)
    {
        if (_pumpPending || !Alive || Paused)
            return;
        _pumpPending = true;
        _cluster.Scheduler.After(delay, _pump);
    }

    private void Pump()
    {
        _pumpPending = false;
        if (!Alive || Paused)
            return;
        if (_effects.TryPeek(out var effect) && effect is RenewLease && BeforeNextCall is not null)
        {
            CallFollows();
        }
        else if (_effects.TryDequeue(out effect))
        {
            _gate.CollectStops();
            Execute(effect);
            if (_effects.Count == 0)
            {
                _gate.CloseCollected();
                _stops.Begin(_machine.Topology);
            }
        }
        else if (_inputs.TryDequeue(out var next))
        {
            Take(next.What, next.Path);
        }

        if (_effects.Count > 0 || _inputs.Count > 0)
            PumpAfter(Moment);
    }

    private void Take(object what, int path)
    {
        switch (what)
        {
            case Datagram packet:
                Hear(packet, path);
                break;
            case Action action:
                action();
                break;
            case NodeInput input:
                if (input is not Tick)
                    _cluster.Trace.Write(_machine.Name, $"        {input}");
                if (input is RevisionStored revision)
                {
                    _gate.Install(revision.Topology, _machine.Name);
                    Follow(revision.Topology);
                }

                if (input is RevisionStored && _cluster.Troubles.MissingInterface is not null)
                    _cluster.Scheduler.After(Moment * 100, () => Guarded(LookAtHost));
                if (input is CleanupRequested cleanup)
                    _yield.Forget(cleanup.Group);
                if (input is RevisionStored or GroupResult)
                    _gate.Tidy(_addresses.Set);
                Step(input);
                CleanUpAfter(input);
                break;
        }
    }

    private void Hear(Datagram packet, int path)
    {
        if (_reader is null || _reader.Roster.Count != Core.Roster.Count)
            _reader = _cluster.Network.ReaderFor(Core.Roster);
        if (Exchange(packet, path, _reader) || TakeExclusion(packet, path, _reader)
            || !_machine.Keys.Holds(packet.Key) || packet.Read(_reader) is not { } heartbeat)
            return;
        _keys.Received(heartbeat.Sender, packet.Key, _machine.Now);
        if (_exchange?.Awaits(Core.Roster[heartbeat.Sender], _machine.Now) == true && Core.CanWaitFor(heartbeat.Sender))
            return;
        if (_machine.Outdated)
            heartbeat = FirstVersion(heartbeat);
        if (_machine.SkipsReplicaData)
        {
            var records = heartbeat.Replicas.Select(entry => entry with { Record = entry.Record with { Data = null } });
            heartbeat = heartbeat with { Replicas = [.. records] };
        }

        if (_cluster.LogPackets)
            _cluster.Trace.Write(_machine.Name, $"    <= {Core.Roster[heartbeat.Sender]} #{heartbeat.Sequence} path {path}");
        var news = !Core.IsLatest(heartbeat);
        Lease.Hear(heartbeat);
        Step(new PacketReceived(heartbeat, path));
        if (news && Core.IsLatest(heartbeat))
            Lease.Believe(heartbeat);
    }

    /// <summary>What only speaks is done at once; the rest waits for its turn.</summary>
    private void Step(NodeInput input)
    {
        if (input is StatePersisted)
            Lease.Reckon(); // other votes may count from now on
        Core.Step(input, _machine.Now, _produced);
        Decisions.Stepped(_produced);
        _cluster.Staging.Stepped(this, _produced);
        foreach (var effect in _produced)
        {
            if (_effects.Count == 0 && (effect is SendHeartbeat or EmitEvent || (effect is RenewLease && BeforeNextCall is null)))
                Execute(effect);
            else
                _effects.Enqueue(effect);
        }

        _produced.Clear();
        ArmTimer();
    }

    /// <summary>One timer is enough: one that comes too early looks at the deadline again.</summary>
    private void ArmTimer()
    {
        if (Core.NextDeadline < _timerFor)
            ArmTimer(Core.NextDeadline);
    }

    private void ArmTimer(Instant at)
    {
        _timerFor = at;
        var due = Math.Max(_machine.Clock.TrueTimeOf(at), _cluster.Scheduler.Now) + _cluster.HostRandom.Between(TimeSpan.FromMicroseconds(1), TimeSpan.FromMicroseconds(200)).Ticks;
        _cluster.Scheduler.At(due, () => Guarded(() => Ring(at)));
    }

    private void Ring(Instant at)
    {
        if (at != _timerFor)
            return;
        _timerFor = Instant.Never;
        if (_machine.Now < Core.NextDeadline)
        {
            ArmTimer();
            return;
        }

        CountTick();
        Enqueue(Tick.Instance);
    }

    /// <summary>Deadlines that stand still would hold the agent's thread for ever.</summary>
    private void CountTick()
    {
        var keepalive = TimeSpan.FromMilliseconds(_machine.Topology.Timing.KeepaliveMs).Ticks;
        if (_cluster.Scheduler.Now - _ticks.Since > keepalive)
            _ticks = (_cluster.Scheduler.Now, 0);
        if (++_ticks.Count > 500)
            throw new InvariantException($"{_machine.Name} asks for ticks without end (now {_machine.Now.Ticks}, next {Core.NextDeadline.Ticks})");
    }

    private void Execute(Effect effect)
    {
        if (effect is not SendHeartbeat && (effect is not RenewLease || _cluster.LogPackets))
            Narrate(effect);
        effect.DispatchTo(this);
    }

    private void Narrate(Effect effect)
    {
        var subject = effect is EmitEvent said ? said.Kind.Length : effect is StopGroup ? 1 : 0;
        _cluster.Trace.Add(10 + _machine.Index, subject);
        Log(effect);
    }

    private void Log(Effect effect)
    {
        if (!_cluster.Trace.Logging)
            return;
        if (effect is EmitEvent said)
            _cluster.Trace.Write(_machine.Name, $"    {said.Kind} {string.Join(' ', said.Data.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => pair.Key + "=" + pair.Value))}");
        else
            _cluster.Trace.Write(_machine.Name, $"    -> {effect}");
    }

    private void Send(Heartbeat packet)
    {
        Lease.Sent(packet);
        if (packet.LeaseReleased)
            _cluster.Gates.Released(this);
        if (_machine.Outdated)
            packet = FirstVersion(packet);
        if (!_machine.IsClone || !packet.Accepted.Id.IsNone) // terms that nobody listens to do not count
            _cluster.Views.Sent(this, packet);
        var bytes = _buffer[..HeartbeatCodec.Encode(packet, Core.Roster, _buffer)];
        _cluster.Trace.Add(bytes);
        if (_cluster.LogPackets)
            _cluster.Trace.Write(_machine.Name, $"    => {PacketText.Of(packet, Core.Roster)}");
        _keys.Choose(_machine.Keys.Held, _machine.Keys.SendWith, _machine.Now, _sealWith);
        foreach (var key in _sealWith)
            Send(new Datagram(bytes, _machine.Keys.Held[key].Id));
    }

    private void Send(Datagram datagram)
    {
        for (var to = 0; to < _cluster.Machines.Count; to++)
        {
            for (var path = 0; SendsTo(to) && path < _cluster.Paths; path++)
                _cluster.Network.Send(_machine.Index, to, path, datagram);
        }
    }

    private static Heartbeat FirstVersion(Heartbeat packet) => packet with
    {
        LongestGrant = TimeSpan.Zero,
        Moves = [],
        Fenced = [],
        Polls = default,
        Replicas = [],
        Attributes = null,
        Watchdogs = [],
        Boot = 0,
        LeaseReleased = false,
        AcceptsRelease = false,
        Groups =
        [
            .. packet.Groups.Select(word => word with { Migration = default, Eligibility = default, Probe = default, StagesOn = null })
                .Select(word => word with { Proven = 0, ResumesUnedited = false }),
        ],
    };

    /// <summary>One write after the other.</summary>
    private void Persist(PersistState persist)
    {
        var takes = _cluster.HostRandom.Between(TimeSpan.FromMicroseconds(50), _cluster.Speed.DiskMax);
        _diskFreeAt = Math.Max(_diskFreeAt, _cluster.Scheduler.Now) + takes.Ticks;
        _cluster.Scheduler.At(_diskFreeAt, () => Work(() => Store(persist.State)));
    }

    /// <summary>While the disk refuses, the newest state is tried again.</summary>
    private void Store(StatePersisted state)
    {
        var refused = _refused;
        _refused = _machine.DiskFails ? state : null;
        if (!_machine.DiskFails)
        {
            _machine.Write(state);
            Work(() => Enqueue(state));
        }
        else if (refused is null)
        {
            RetryWrite();
        }
    }

    private void RetryWrite() => _cluster.Scheduler.After(TimeSpan.FromSeconds(2), () => Guarded(() =>
    {
        if (_refused is { } state)
            Store(state);
        Enqueue(new DiskChanged(Fails: _refused is not null));
        if (_refused is not null)
            RetryWrite();
    }));
}
