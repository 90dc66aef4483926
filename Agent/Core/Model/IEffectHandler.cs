namespace ClusterPortal.Agent.Core.Model;

/// <summary>Drives a node: the agent, the simulator or a prediction. A new effect compiles only once each of them handles it.</summary>
public interface IEffectHandler
{
    void Handle(SendHeartbeat effect);

    void Handle(ChangeGroup effect);

    void Handle(StopGroup effect);

    void Handle(HoldGroup effect);

    void Handle(ResumeMonitors effect);

    void Handle(FenceNode effect);

    void Handle(WithdrawFencing effect);

    void Handle(RenewLease effect);

    void Handle(AnnounceGroup effect);

    void Handle(MigrateGroup effect);

    void Handle(ProbeGroup effect);

    void Handle(NotifyGroup effect);

    void Handle(ReplicaStatus effect);

    void Handle(AttributeStatus effect);

    void Handle(PersistState effect);

    void Handle(EmitEvent effect);

    void Handle(HandoverDone effect);
}
