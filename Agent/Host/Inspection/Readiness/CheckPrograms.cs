using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>The programs of a node's conditions and health checks. Without its program a check keeps its last result.</summary>
internal static class CheckPrograms
{
    /// <summary>Each program once, with the name of a condition or virtual service that runs it.</summary>
    public static List<(string Program, string Owner)> Of(ClusterTopology topology, string node)
    {
        var groups = topology.Groups.Where(group => !group.Disabled && Planner.IsCandidate(topology, group, node)).ToList();
        var ofConditions = from condition in groups.SelectMany(GroupConditions.Of)
                           where condition.Nodes.Count == 0 || condition.Nodes.Contains(node, StringComparer.Ordinal)
                           from program in CommandOf(condition).Take(1)
                           select (Program: program, Owner: condition.Name);
        var ofServers = from service in groups.SelectMany(one => IpvsCompiler.ServicesOf(topology, one))
                        where topology.MayDirect(node)
                        from server in service.RealServers
                        from program in CommandOf(server.Check ?? service.Check).Take(1)
                        where !program.Contains('{', StringComparison.Ordinal) // its name depends on the server
                        select (Program: program, Owner: service.Name);
        return [.. ofConditions.Concat(ofServers).DistinctBy(check => check.Program, StringComparer.Ordinal)];
    }

    private static IReadOnlyList<string> CommandOf(NodeCondition condition) => condition switch
    {
        ScriptCondition script => script.Command,
        CheckCondition { Check: { } check } => CommandOf(check),
        _ => [],
    };

    private static IReadOnlyList<string> CommandOf(HealthCheck check) => check.Type == CheckType.Command ? check.Command : [];
}
