using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Health.Checks;
using ClusterPortal.Agent.Host.Health.Conditions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>
/// Lets a director without real servers yield to those with one. In an active-active group, each dead service lowers its weight. Any other
/// group moves as a whole, so <see cref="ServerPath"/> asks only whether the director reaches any server of it.
/// </summary>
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

    public static Dictionary<string, ServerReach> Reach(DeclaredServices services, HealthMonitor health) => services.All
        .GroupBy(held => held.Group.Name, held => held.Service, StringComparer.Ordinal)
        .ToDictionary(held => held.Key, held => ReachOf([.. held], health), StringComparer.Ordinal);

    private static ServerReach ReachOf(List<VirtualService> services, HealthMonitor health)
    {
        var servers = services.SelectMany(ServerHealth.Candidates, (service, server) => (Service: service, Server: server));
        if (servers.Any(one => health.Works(one.Service, one.Server)))
            return ServerReach.Some;
        var allFail = servers.Any() && servers.All(one => health.Answers(one.Service, one.Server) == false);
        if (!allFail)
            return ServerReach.Undecided;
        var allAreDown = servers.All(one => health.IsUp(one.Service, one.Server) == false);
        return allAreDown ? ServerReach.None : ServerReach.Fading;
    }

    private static bool IsDead(VirtualService service, HealthMonitor health) =>
        ServerHealth.Candidates(service).Select(server => health.IsUp(service, server)).DefaultIfEmpty().All(isUp => isUp == false);
}
