using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>What an agent does with the groups that it finds running at its start.</summary>
public static class FoundGroups
{
    /// <summary>The groups that keep their previous resources, by the rule of <see cref="GroupRevisions"/> for deferring an edit.</summary>
    /// <param name="ran">What the earlier incarnation recorded through <c>RunnerPorts.Running</c>.</param>
    public static IReadOnlyList<Group> Unedited(ClusterTopology topology, string node, IEnumerable<Group> ran)
    {
        var inMaintenance = topology.Nodes.Any(declared => declared.Name == node && declared.Maintenance);
        return [.. ran.Where(run => topology.Groups.FirstOrDefault(group => group.Name == run.Name) is { } declared
            && (inMaintenance || declared.Unmanaged == true) && !RevisionHistory.SameRun(run.Resources, declared.Resources)
            && !IsDeclaredElsewhere(run))];

        bool IsDeclaredElsewhere(Group run) => topology.Groups.Where(other => other.Name != run.Name).SelectMany(other => other.Resources)
            .Where(resource => resource.Exclusive)
            .IntersectBy(run.Resources.Select(r => r.Identity), r => r.Identity, StringComparer.Ordinal).Any();
    }

    /// <summary>The topology by which the agent looks for what was left.</summary>
    public static ClusterTopology AsLeft(ClusterTopology topology, IReadOnlyList<Group> unedited)
    {
        return unedited is [] ? topology : topology with
        {
            Groups = [.. topology.Groups.Select(group =>
                unedited.FirstOrDefault(run => run.Name == group.Name) is { } run ? group with { Resources = run.Resources } : group)],
        };
    }

    /// <summary>
    /// The names of those that count as running from the first report on. A clone is normally started again, which changes nothing. But a
    /// group above it would be stopped meanwhile, nothing starts an unmanaged one, and a promotable one must not go on replicating
    /// on a node that is standby or has shut its agent down.
    /// </summary>
    public static IReadOnlyList<string> ToAdopt(ClusterTopology topology, IEnumerable<Group> running)
    {
        var found = running.ToList();
        var adopted = found.FindAll(group => !group.OnEveryMember || group.Unmanaged == true
            || group.Resources.Any(resource => resource is OcfResource { Promotable: true }));
        return [.. found.Where(group => adopted.Contains(group) || adopted.Exists(above => Follows(above, group))).Select(g => g.Name)];

        bool Follows(Group above, Group clone) =>
            GroupOrder.Follows(above.Name, clone.Name, name => topology.Groups.FirstOrDefault(group => group.Name == name));
    }
}
