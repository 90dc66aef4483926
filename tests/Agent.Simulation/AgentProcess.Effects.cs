using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The core's decisions, carried out on a simulated machine.</summary>
public sealed partial class AgentProcess : IEffectHandler
{
    /// <summary>By group: the executor's last order, and what has become of it.</summary>
    private readonly Dictionary<string, (uint Attempt, GroupState State)> _orders = new(StringComparer.Ordinal);

    public GroupState StateOf(string group) => _orders.TryGetValue(group, out var order) ? order.State : GroupState.Stopped;

    public ReplicaStatus? Replica { get; private set; }

    private FenceDevices Fencing => field ??= new(this);

    void IEffectHandler.Handle(SendHeartbeat effect) => Send(effect.Packet);

    void IEffectHandler.Handle(ChangeGroup effect)
    {
        Ordered(effect.Group, effect.Attempt, GroupState.Starting);
        _stops.Take(effect.Group, effect, _machine.Topology);
    }

    void IEffectHandler.Handle(StopGroup effect)
    {
        Ordered(effect.Group, effect.Attempt, GroupState.Stopping);
        DeliveryChecker.Stops(_machine, effect, _served.GetValueOrDefault(effect.Group));
        _stops.Take(effect.Group, effect, _machine.Topology);
    }

    void IEffectHandler.Handle(HoldGroup effect)
    {
        Ordered(effect.Group, effect.Attempt, StateOf(effect.Group));
        _groups.Hold(effect);
    }

    void IEffectHandler.Handle(ResumeMonitors effect) => _groups.ResumeMonitors(effect.Group);

    void IEffectHandler.Handle(FenceNode effect) => Fencing.Fence(effect.Node);

    void IEffectHandler.Handle(WithdrawFencing effect) => Fencing.Withdraw(effect.Node);

    void IEffectHandler.Handle(RenewLease effect)
    {
        _groups.Renew(effect);
        _cluster.Gates.Extended(this);
    }

    void IEffectHandler.Handle(AnnounceGroup effect) => _groups.Announce(effect.Group);

    void IEffectHandler.Handle(MigrateGroup effect) => _groups.Migrate(effect);

    void IEffectHandler.Handle(ProbeGroup effect) => _groups.Probe(effect);

    void IEffectHandler.Handle(NotifyGroup effect) => _cluster.Notified?.Invoke(_machine.Name, effect);

    void IEffectHandler.Handle(ReplicaStatus effect)
    {
        var before = Replica;
        Replica = effect;
        if (before?.Record.Lists(effect.Record.Current) != true
            || (before.LacksData, before.MayBeSuperseded, before.Record.Data?.Lost)
                != (effect.LacksData, effect.MayBeSuperseded, effect.Record.Data?.Lost))
            _machine.TellConditions();
    }

    void IEffectHandler.Handle(AttributeStatus effect)
    {
        if (_machine.Copy is { } copy)
            copy.Take(effect);
        else
            _cluster.Attributes.Take(_machine, effect);
    }

    void IEffectHandler.Handle(PersistState effect) => Persist(effect);

    void IEffectHandler.Handle(EmitEvent effect)
    {
        if (_signals is var (_, holds, _))
            holds.Hear(effect);
        if (effect.Kind == Shared.Contracts.EventKind.OrderGiven && effect.Data.TryGetValue("cause", out var cause))
            _cluster.Causes.Add((effect.Data["group"], $"{effect.Data["reason"]} {cause}"));
        _cluster.Listener?.Invoke(_machine.Name, effect);
    }

    void IEffectHandler.Handle(HandoverDone effect)
    {
        _addresses.RemoveParked();
        Cluster.HandedOver(this, effect.NotStopped);
    }

    private void Ordered(string group, uint attempt, GroupState state)
    {
        _cluster.Moved();
        _orders[group] = (attempt, state);
    }

    private void Answer(NodeInput input)
    {
        if (input is GroupResult { State: GroupState.Started, Group: var group } && _programs.NeverRan(group) is { } missing)
            throw new InvariantException($"{_machine.Name} reports {group} as started, but {missing.Name} has never run (invariant 7)");
        if (input is GroupResult result && _orders[result.Group].Attempt == result.Attempt && result.State != GroupState.Blocked)
            _orders[result.Group] = (result.Attempt, result.State);
        Enqueue(input);
    }
}
