using System.Net;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The groups that a check concerns. A node may run a group as an earlier revision had it, so all revisions count.</summary>
internal static class GroupsOf
{
    public static IEnumerable<string> Vip(Cluster cluster, IPAddress vip) =>
        Named(cluster, group => group.Resources.OfType<IpResource>().Any(resource => IPAddress.Parse(resource.Address).Equals(vip)));

    public static IEnumerable<string> Dependents(Cluster cluster, string name) =>
        Named(cluster, group => group.Constraints.Any(constraint => constraint.Group == name && constraint.Kind != ConstraintKind.Apart));

    private static IEnumerable<string> Named(Cluster cluster, Func<Group, bool> matches) => cluster.Revisions
        .SelectMany(revision => revision.Groups).Where(matches).Select(group => group.Name).Distinct(StringComparer.Ordinal);
}
