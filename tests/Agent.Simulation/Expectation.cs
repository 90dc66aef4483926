using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>What must be so in a stable state, reckoned from the links alone.</summary>
public static class Expectation
{
    /// <summary>Null when all is as it must be, else what is not.</summary>
    public static string? Unmet(Cluster cluster)
    {
        var cliques = QuorateCliques(cluster);
        return ForeignVoter(cluster) ?? Misjudged(cluster) ?? cluster.Topology.Groups.Where(group => !group.Disabled)
            .Select(group => group.OnEveryMember ? MissingCopy(cluster, group, cliques)
                : Unmet(cluster, group, cliques) ?? BrokenRule(cluster, group, cliques))
            .FirstOrDefault(unmet => unmet is not null);
    }

    /// <summary>
    /// Liveness as a client sees it: a group that some machine with quorum could run, and of which no machine has all
    /// VIPs answering and all services and routes in place. Null: there is none.
    /// </summary>
    public static string? Unserved(Cluster cluster)
    {
        var able = cluster.Machines.Where(machine => machine is { Healthy: true, Link: LinkState.Up }).ToList();
        return cluster.Topology.Groups.FirstOrDefault(group => !group.Disabled && !group.OnEveryMember
            && !able.Exists(machine => group.Resources.All(resource => resource is IpResource vip
                ? machine.Serves(vip)
                : resource.EndsWithLease || machine.Kernel.Services.Contains(resource.Identity)))
            && QuorateCliques(cluster).Exists(clique =>
                able.Exists(machine => clique.Contains(machine.Index) && SomeoneCan(cluster, group, NodeSet.Of(machine.Index)))))?.Name;
    }

    /// <summary>The largest sets of nodes that all hear each other and are enough for each of them.</summary>
    public static List<NodeSet> QuorateCliques(Cluster cluster)
    {
        var links = cluster.Links();
        var healthy = NodeSet.None;
        for (var i = 0; i < links.Length; i++)
            healthy = links[i].IsEmpty ? healthy : healthy.With(i);
        var cliques = new List<NodeSet>();
        Grow(NodeSet.None, healthy, NodeSet.None, links, cliques);
        return cliques.FindAll(clique => Members(cluster, clique).TrueForAll(member => Quorate(cluster, member, clique)));
    }

    private static string? ForeignVoter(Cluster cluster) => cluster.Machines
        .FirstOrDefault(machine => machine.StoredVotes?.Agreed.Votes.ContainsKey(Machine.Stranger) == true) is { } misled
        ? $"{misled.Name} counts the voters of another cluster"
        : null;

    /// <summary>Everybody takes those for up, and those alone, with whom a link works both ways.</summary>
    private static string? Misjudged(Cluster cluster)
    {
        var links = cluster.Links();
        return (from machine in cluster.Machines
                where machine.Healthy
                from peer in machine.Agent!.Core.Report(machine.Now).Peers
                where peer.Up != links[machine.Index].Contains(cluster.IndexOf(peer.Node))
                select $"{machine.Name} takes {peer.Node} for {(peer.Up ? "up" : "dead")}").FirstOrDefault();
    }

    private static string? Unmet(Cluster cluster, Group group, List<NodeSet> cliques)
    {
        var owners = cluster.Owners(group.Name);
        if (owners.Count > 1)
            return $"{group.Name} runs on {string.Join(" and ", owners)}";
        if (cliques.Count == 0)
        {
            // Nobody can agree on a new view then; who was in the last one may go on while a quorum hears it and supports it.
            return owners is [var owner] && !Quorate(cluster, cluster[owner], cluster.Links()[cluster[owner].Index])
                && !StaysFrozen(cluster, cliques) ? $"{group.Name} runs on {owner} without quorum" : null;
        }

        if (owners.Count == 0 && cliques.TrueForAll(clique => SomeoneCan(cluster, group, Allowed(cluster, group, clique)))
            && !cluster.Exemptions.Excuse(Exemption.NeedsFencing, NeedsOperator(cluster, group)))
            return $"{group.Name} runs nowhere though {string.Join(" or ", cliques.Select(clique => Show(cluster, clique)))} could run it";
        if (owners.Count == 1 && !cliques.Exists(clique => clique.Contains(cluster[owners[0]].Index)))
            return $"{group.Name} runs on {owners[0]}, which is in no quorate partition";
        if (owners.Count == 1 && !SomeoneCan(cluster, group, NodeSet.Of(cluster.IndexOf(owners[0]))))
            return $"{group.Name} runs on {owners[0]}, which is standby or has no role for it";
        return null;
    }

    /// <summary>Of a clone, on a node that is in every possible view. <see cref="DeliveryChecker"/> judges active-active groups.</summary>
    private static string? MissingCopy(Cluster cluster, Group clone, List<NodeSet> cliques) => cliques.Count == 0 || clone.IsActiveActive()
        ? null
        : Members(cluster, Allowed(cluster, clone, cliques.Aggregate((one, other) => one & other)))
            .Where(machine => SomeoneCan(cluster, clone, NodeSet.Of(machine.Index)) && !cluster.Owners(clone.Name).Contains(machine.Name))
            .Select(machine => $"{clone.Name} does not run on {machine.Name}").FirstOrDefault();

    private static bool StaysFrozen(Cluster cluster, List<NodeSet> cliques) =>
        cluster.Exemptions.Excuse(Exemption.Frozen, cliques.Count == 0 && cluster.Topology.Quorum.NoQuorum != NoQuorumPolicy.Stop);

    /// <summary>The nodes on which maintenance, the group's list of nodes and the places of other groups let it start.</summary>
    private static NodeSet Allowed(Cluster cluster, Group group, NodeSet clique) => Members(cluster, clique)
        .Where(machine => !cluster.Topology.Nodes.Any(node => node.Name == machine.Name && node.Maintenance)
            && (!group.PreferredOnly || group.Preferences.Any(preference => preference.Node == machine.Name))
            && group.Constraints.All(constraint => cluster.Owners(constraint.Group) is var others && constraint.Kind switch
            {
                ConstraintKind.Apart => !others.Contains(machine.Name),
                ConstraintKind.With => others.Contains(machine.Name) || (others.Count == 0 && IsMutual(cluster, group, constraint)),
                _ => others.Count > 0 || constraint.Optional == true,
            }))
        .Aggregate(NodeSet.None, (nodes, machine) => nodes.With(machine.Index));

    /// <summary>Two groups must not excuse each other.</summary>
    private static bool IsMutual(Cluster cluster, Group group, GroupConstraint constraint) =>
        cluster.Topology.Groups.Any(other => other.Name == constraint.Group && other.Constraints.Any(back => back.Group == group.Name)
            && cluster.Machines.Any(machine => machine.Healthy && SomeoneCan(cluster, other, NodeSet.Of(machine.Index))));

    /// <summary>Nothing proves that a dead node has stopped the group's services.</summary>
    private static bool NeedsOperator(Cluster cluster, Group group) =>
        group.Takeover != TakeoverPolicy.Timeout && group.Resources.Any(resource => resource is { Exclusive: true, EndsWithLease: false })
        && cluster.Machines.Any(machine => !machine.Powered && HasRole(cluster, group, machine)
            && !cluster.Topology.FenceDevices.Any(device => device.Nodes.Contains(machine.Name))
            && (machine.WatchdogTimeout == TimeSpan.Zero || cluster.Topology.Quorum.Policy is QuorumPolicy.TwoNode or QuorumPolicy.Ping));

    private static string? BrokenRule(Cluster cluster, Group group, List<NodeSet> cliques)
    {
        foreach (var constraint in group.Constraints)
        {
            var (mine, others) = (cluster.Owners(group.Name), cluster.Owners(constraint.Group));
            var holds = constraint.Kind switch
            {
                ConstraintKind.Apart => !mine.Intersect(others, StringComparer.Ordinal).Any(),
                // A group that has to start first runs alone while the other one waits for an operator.
                ConstraintKind.With => mine.All(others.Contains) || cluster.Exemptions.Excuse(Exemption.NeedsFencing,
                    others.Count == 0 && IsMutual(cluster, group, constraint)
                    && NeedsOperator(cluster, cluster.Topology.Groups.First(other => other.Name == constraint.Group))),
                _ => mine.Count == 0 || others.Count > 0 || constraint.Optional == true,
            };
            if (!holds && !(others.Count == 0 && StaysFrozen(cluster, cliques)))
                return $"{group.Name} on {string.Join('+', mine)} is to run {constraint.Kind} {constraint.Group}, which is on {string.Join('+', others)}";
        }

        return null;
    }

    /// <summary>Bron and Kerbosch, 1973.</summary>
    private static void Grow(NodeSet clique, NodeSet candidates, NodeSet done, NodeSet[] links, List<NodeSet> found)
    {
        if (candidates.IsEmpty && done.IsEmpty && !clique.IsEmpty)
            found.Add(clique);
        if (candidates.IsEmpty)
            return;
        var pivot = -1;
        foreach (var node in candidates | done)
            pivot = pivot < 0 || (links[node] & candidates).Count > (links[pivot] & candidates).Count ? node : pivot;
        foreach (var node in candidates - links[pivot].Without(pivot))
        {
            var neighbours = links[node].Without(node);
            Grow(clique.With(node), candidates & neighbours, done & neighbours, links, found);
            candidates = candidates.Without(node);
            done = done.With(node);
        }
    }

    /// <summary>Counted here a second time: the core's own count is what is being judged.</summary>
    internal static bool Quorate(QuorumRule rule, NodeSet nodes) => 2 * rule.Votes(nodes) > (rule.Traits.HasFlag(QuorumTraits.AnyVote) ? 0 : rule.Total);

    /// <summary>By the votes that the machine's agent counts.</summary>
    private static bool Quorate(Cluster cluster, Machine by, NodeSet machines)
    {
        var core = by.Agent!.Core;
        var set = NodeSet.None;
        foreach (var member in Members(cluster, machines))
        {
            if (core.Roster.IndexOf(member.Name) is >= 0 and var node)
                set = set.With(node);
        }

        return core.QuorumRules.All(rule => Quorate(rule, set));
    }

    private static bool SomeoneCan(Cluster cluster, Group group, NodeSet clique) =>
        Members(cluster, clique).Exists(machine => !machine.Standby && HasRole(cluster, group, machine));

    private static bool HasRole(Cluster cluster, Group group, Machine machine) => cluster.Topology.Quorum.Witness != machine.Name
        && cluster.Topology.Nodes.Any(node => node.Name == machine.Name
            && (node.Roles.Contains(NodeRole.Director) || !group.Resources.Any(r => r is IpResource or DirectorResource)));

    private static string Show(Cluster cluster, NodeSet clique) => "{" + string.Join(", ", Members(cluster, clique).Select(machine => machine.Name)) + "}";

    private static List<Machine> Members(Cluster cluster, NodeSet set)
    {
        var members = new List<Machine>();
        foreach (var machine in set)
            members.Add(cluster.Machines[machine]);
        return members;
    }
}
