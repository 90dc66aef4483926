using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>Each service without a real server lowers an active-active director's weight, so that it yields to those with one.</summary>
internal static class DeadServiceCondition
{
    public static IEnumerable<ConditionReport> Of(IReadOnlyList<Group> groups, DeclaredServices services, HealthMonitor health) =>
        from declared in groups
        where declared.IsActiveActive()
        let dead = services.All.Where(held => held.Group.Name == declared.Name && IsDead(held.Service, health)).ToList()
        where dead.Count > 0
        select new ConditionReport
        {
            Group = declared.Name,
            Name = DeadServices.Condition,
            Kind = ConditionReport.HostKind,
            State = ConditionState.Failing,
            Weight = -dead.Count,
            Detail = Sentence.Text($"no real server of {dead[0].Service.Name} answers"),
        };

    private static bool IsDead(VirtualService service, HealthMonitor health) =>
        ServerHealth.Candidates(service).Select(server => health.IsUp(service, server)).DefaultIfEmpty().All(isUp => isUp == false);
}
