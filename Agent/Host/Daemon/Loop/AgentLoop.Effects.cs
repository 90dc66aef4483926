using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Daemon.Loop;

/// <summary>The core's decisions, carried out on this host.</summary>
public sealed partial class AgentLoop : IEffectHandler
{
    void IEffectHandler.Handle(SendHeartbeat effect) => _traffic.Send(effect.Packet, _node.Roster);

    void IEffectHandler.Handle(ChangeGroup effect) => _stops.Take(effect.Group, effect, _topology);

    void IEffectHandler.Handle(StopGroup effect) => _stops.Take(effect.Group, effect, _topology);

    void IEffectHandler.Handle(HoldGroup effect) => _groups.Hold(effect);

    void IEffectHandler.Handle(ResumeMonitors effect) => _groups.ResumeMonitors(effect.Group);

    void IEffectHandler.Handle(FenceNode effect)
    {
        var topology = _topology;
        var node = effect.Node;
        _parts.Fencing.Fence(topology, node, refusal => Post(refusal is null
            ? new NodeFenced(node)
            : new FenceFailed(node, refusal) { DistrustsDevice = _parts.Fencing.Distrusts(topology, node) }));
    }

    void IEffectHandler.Handle(WithdrawFencing effect) => _parts.Fencing.Withdraw(effect.Node);

    void IEffectHandler.Handle(RenewLease effect) => _groups.Renew(effect);

    void IEffectHandler.Handle(AnnounceGroup effect) => _groups.Announce(effect.Group);

    void IEffectHandler.Handle(MigrateGroup effect) => _groups.Migrate(effect);

    void IEffectHandler.Handle(ProbeGroup effect) => _groups.Probe(effect);

    void IEffectHandler.Handle(NotifyGroup effect)
    {
        if (_parts.Inheritance.IsNews(effect))
            _parts.Notify?.Invoke(effect);
    }

    void IEffectHandler.Handle(Core.Model.ReplicaStatus effect) => _parts.ReplicaChanged?.Invoke(effect);

    void IEffectHandler.Handle(AttributeStatus effect) => _parts.AttributesChanged?.Invoke(effect);

    void IEffectHandler.Handle(PersistState effect) => _parts.Persist(effect.State, () => Post(effect.State));

    void IEffectHandler.Handle(EmitEvent effect)
    {
        _holds.Hear(effect);
        _parts.Events.Emit(effect.Kind, effect.Severity, effect.Data);
    }

    // A saturated serial line always owes a newer heartbeat, so the wait for the last one has a limit.
    void IEffectHandler.Handle(HandoverDone effect) =>
        (NotStopped, _nothingLeft, _farewellUntil) = (effect.NotStopped, true, LeaseClock.Now + TimeSpan.FromSeconds(15));

    // During a take-over, the previous software's addresses serve although no group runs yet.
    private void SampleHolds(Instant began)
    {
        if (!_parts.Inheritance.IsPending)
            _holds.Look(began);
    }

    // The next owner starts as soon as the stop is reported, and resets each connection that it does not know by then.
    private void Answer(NodeInput answer)
    {
        if (answer is GroupFailure failure)
            _holds.Failed(failure);
        if (answer is not GroupResult { State: GroupState.Stopped } stop
            || _parts.HandOverConnections?.Invoke(stop.Group, () => Post(answer)) != true)
            _inputs.Enqueue(answer);
    }
}
