using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Model;

/// <summary>One step of a live migration, in order with the group's starts and stops. Answer with <see cref="MigrationResult"/>.</summary>
/// <param name="Peer">The other node of the migration.</param>
public sealed record MigrateGroup(string Group, VmResource Machine, MigrationStep Step, string Peer) : Effect
{
    public override void DispatchTo(IEffectHandler handler) => handler.Handle(this);
}
