using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Simulation.Databases;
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
    private readonly VipFilterControl _gate;
    private readonly GroupRunner _groups;
    private readonly PlannedStops _stops;
    private readonly Action _pump;
    private Instant _timerFor = Instant.Never;
    private bool _pumpPending;
    private (long Since, int Count) _ticks;

    public AgentProcess(Cluster cluster, Machine machine, NodeStart start)
    {
        (_cluster, _machine) = (cluster, machine);
        Incarnation = start.Incarnation;
        IsReplacement = start.Handover is not null;
        Core = new ClusterNode(start, machine.Now);
        Lease = new LeaseWitness(this);
        (_filter, _addresses, _programs) = (new SimulatedFilter(machine), new SimulatedAddresses(this), new SimulatedPrograms(this));
        _needs = new HostNeeds(_addresses.Places, () => null) { NewVip = PortObstacleTo };
        _gate = new VipFilterControl(_filter, _addresses, this);
        IProgramRunner programs = machine.Copy is { } copy ? new ProgramsBesideCopy(copy, _programs) : _programs;
        _groups = new GroupRunner(_addresses, _gate, _addresses, programs,
            new RunnerPorts(OnLoop, Answer, (_, _) => { })
            {
                Serving = Serve,
                Running = machine.Record,
                AwaitHooks = AwaitHooks,
            });
        _stops = new PlannedStops(machine.Name, _groups, new SimulatedResets(this, AwaitResets), _gate, _addresses, ThenRelease);
        Decisions = new DecisionChecker(this);
        _pump = Pump;
        StartSignals();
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
        Lease.Inherit(old.Lease);
        _groups.TakeOver(handover, _machine.Topology);
        Begin(handover.Groups.Where(group => group.State == GroupState.Started).Select(group => group.Group));
    }

    /// <summary>Groups whose services an earlier life left running.</summary>
    public void Find(NodeStart start)
    {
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
        {
            BeginTurn();
            Hear(packet, path);
            SampleSignals(packet);
        }
        else if (_inputs.Count < InputsMax)
        {
            _inputs.Enqueue((packet, path));
        }

        if (_effects.Count > 0)
            PumpAfter(Moment);
    }

    /// <summary>Only while the process lives, and not before it goes on.</summary>
    public void Guarded(Action action)
    {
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
        BeginTurn();
        object? taken = null;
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
            taken = next.What;
            Take(next.What, next.Path);
        }

        SampleSignals(taken);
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
}
