using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// On which candidates of a group some condition checks the service behind its VIPs. A failover takes a node without one for healthy.
/// </summary>
/// <param name="Checks">The conditions that can tell whether a service runs.</param>
public sealed record CheckCoverage(Group Group, List<NodeCondition> Checks, List<string> Checked, List<string> Omitted)
{
    /// <value>
    /// The lists look like those that a recipe or init wrote before the cluster grew. An import of keepalived lists nodes on purpose,
    /// where only one node of a pair has a check, or for scripts, processes and weights.
    /// </value>
    public bool LooksForgotten => Omitted.Count > 0 && Checked.Count >= Math.Max(2, Omitted.Count)
        && Checks.TrueForAll(condition => condition.Weight == 0 && ConditionCheck.Of(condition) is not null);

    public Sentence Message =>
        $"{Group.Name} can move to {Some(Omitted)}, where nothing checks its service: the condition {Some(Checks.Select(c => c.Name))} "
        + $"applies only to {Some(Checked)}.";

    /// <summary>Null: no condition checks a service, or the group has resources whose monitors do.</summary>
    public static CheckCoverage? Of(ClusterTopology topology, Group group)
    {
        if (group.Disabled || !group.Resources.All(resource => resource is IpResource or RouteResource or RuleResource))
            return null;
        var checks = GroupConditions.Of(group)
            .Where(one => one is { Reverse: false } and not (InterfaceCondition or FileCondition)).ToList();
        if (checks.Count == 0)
            return null;
        var candidates = topology.Nodes.Select(node => node.Name).Where(node => ClusterJudge.MayRun(topology, group, node))
            .ToLookup(node => checks.Exists(one => one.Nodes.Count == 0 || one.Nodes.Contains(node, StringComparer.Ordinal)));
        return new(group, checks, Checked: [.. candidates[true]], Omitted: [.. candidates[false]]);
    }
}
