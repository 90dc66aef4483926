using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Topologies;

/// <summary>What happens to addresses when a part that holds them is taken away.</summary>
public static class Removal
{
    /// <summary>Why it is not done without being asked for by force; null: nothing is held.</summary>
    public static PortalError? Refusal(ClusterStatus status, PartAddress part)
    {
        var running = status.Nodes.SelectMany(n => (n.Report?.Groups ?? []).Where(g => g.State == GroupState.Started).Select(g => (Node: n.Name, g.Group)));
        IReadOnlyList<Sentence> held = part.List switch
        {
            "nodes" => [.. running.Where(r => r.Node == part.Name).Select(r => (Sentence)$"{What(status.Topology, r.Group)} runs on {r.Node} and would move to another node, or stop if there is none.")],
            "groups" => [.. running.Where(r => r.Group == part.Name).Select(r => (Sentence)$"{What(status.Topology, r.Group)} runs on {r.Node} and would stop answering.")],
            _ => [],
        };
        return held.Count == 0 ? null : PortalError.Of(Codes.Conflict, $"{Sentence.Join(held)} Use force=true to proceed anyway.");
    }

    private static string What(ClusterTopology topology, string group)
    {
        var addresses = topology.Groups.Where(g => g.Name == group).SelectMany(g => g.Resources).OfType<IpResource>().Select(r => r.Address).ToList();
        return addresses.Count == 0 ? group : $"{group} ({string.Join(", ", addresses)})";
    }
}
