using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Topologies;

/// <summary>Warns of a new cluster whose machines seem to belong to another. Separate sites may use the same names and addresses.</summary>
internal static class Duplicates
{
    private const int MostNamed = 3;

    public static IEnumerable<ValidationProblem> Among(ClusterTopology created, IEnumerable<ClusterTopology> existing)
    {
        var nodes = created.Nodes.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var addresses = AddressesOf(created).ToHashSet(StringComparer.Ordinal);
        return (from other in existing.OrderBy(other => other.Name, StringComparer.Ordinal)
                let node = other.Nodes.Select(node => node.Name).FirstOrDefault(nodes.Contains)
                let address = node is null ? null : AddressesOf(other).FirstOrDefault(addresses.Contains)
                where address is not null
                select Warning($"The cluster \"{other.Name}\" also has the node {node} and the address {address}. "
                    + $"A cluster cannot be renamed: this creates a second one, and the first keeps running.")).Take(MostNamed);
    }

    public static ValidationProblem OfDeleted(string cluster, string node) =>
        Warning($"A cluster of this name was deleted. If its agents still run, they will not join the new one. "
            + $"To bring it back instead, run \"{AdoptionCommand.For(cluster, node)}\", and then that file on {node}.");

    private static ValidationProblem Warning(Sentence message) =>
        ValidationProblem.Of("/name", TopologyPlan.DuplicateCluster, message, "warning");

    private static IEnumerable<string> AddressesOf(ClusterTopology topology) => topology.Groups
        .SelectMany(group => group.Resources.OfType<IpResource>().Select(vip => vip.Address))
        .Concat(topology.Nodes.SelectMany(node => node.Addresses.Select(own => own.Address)));
}
