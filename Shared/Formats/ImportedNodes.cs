using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>The nodes of an imported cluster: those of the files, the user's voters, and the names that the user supplies.</summary>
internal static class ImportedNodes
{
    /// <summary>ldirectord.cf or a script describes one director without naming it.</summary>
    public static void EnsureOne(ImportedCluster cluster, SourceLine line)
    {
        if (cluster.Members.Nodes.Count > 0)
            return;
        var owners = cluster.Groups.SelectMany(g => g.Preferences).Select(p => p.Node).Distinct(StringComparer.Ordinal).ToList();
        cluster.Members.Nodes.AddRange(owners.Count > 0
            ? owners.Select(name => new ImportedNode(name, line))
            : [new ImportedNode("director", line) { NameIsGuessed = true }]);
        var names = string.Join(", ", cluster.Members.Nodes.Select(n => n.Name));
        cluster.Notes.Add(ImportNote.Of("no-nodes",
            $"The files have no list of nodes, so the cluster has only {names}. Import ha.cf or corosync.conf too, or add nodes later.")
            with
        { Differs = true });
    }

    public static List<Node> Build(ImportedCluster cluster, IReadOnlyList<ImportVoter> voters,
        IReadOnlyList<VirtualService> services, ImportedPaths paths)
    {
        var serving = services.SelectMany(s => s.RealServers).Select(r => r.Address).ToHashSet(StringComparer.Ordinal);
        var nodes = new List<Node>();
        // Preferred owners first: the best of them coordinates.
        var order = cluster.Owners.ToList();
        foreach (var node in cluster.Members.Nodes.OrderBy(n => order.IndexOf(n.Name) is var i and >= 0 ? i : order.Count))
        {
            var address = paths.AddressOf(node);
            var lacksLan = paths.HasLan && address is not null && node.Addresses.All(a => a.Path != ImportedPaths.Lan);
            nodes.Add(new Node
            {
                Name = node.Name,
                Votes = node.Votes,
                Standby = node.Standby,
                Maintenance = node.Maintenance,
                Priority = Math.Max(60, 100 - 10 * nodes.Count),
                Roles = address is not null && serving.Contains(address) ? [NodeRole.Director, NodeRole.RealServer] : [NodeRole.Director],
                Addresses = lacksLan ? [.. node.Addresses, new NodeAddress(ImportedPaths.Lan, address!)] : node.Addresses,
            });
        }
        var absent = paths.PrivatePorts(cluster.Groups).ToDictionary(port => port, _ => LocalInterfaces.None, StringComparer.Ordinal);
        if (voters.Count > 0 && absent.Count > 0)
        {
            var ports = string.Join(", ", absent.Keys);
            cluster.Notes.Add(ImportNote.Of("path-without-voters",
                $"The added voters send no heartbeats on {ports}. If one is connected there, remove that entry from its interfaces."));
        }

        nodes.AddRange(voters.Select((voter, i) => new Node
        {
            Name = voter.Name,
            Priority = Math.Max(1, 50 - 10 * i),
            Roles = serving.Contains(voter.Address) ? [NodeRole.RealServer] : [NodeRole.Member],
            Addresses = [.. paths.Paths.Where(p => p.Kind is PathKind.Unicast).Select(p => new NodeAddress(p.Name, voter.Address))],
            Interfaces = absent.Count > 0 ? absent : null,
        }));
        return nodes;
    }

    /// <summary>An added voter only votes. Its role already keeps VIPs and directors off it, and a witness runs nothing.</summary>
    public static ClusterTopology KeepGroupsOff(IEnumerable<ImportVoter> voters, ClusterTopology topology)
    {
        var bans = voters.Where(v => v.Name != topology.Quorum.Witness).Select(v => new NodePreference(v.Name, -1)).ToList();
        return topology with { Groups = [.. topology.Groups.Select(Ban)] };

        Group Ban(Group group) => group.PreferredOnly || group.Resources.Any(resource => resource is IpResource or DirectorResource)
            ? group
            : group with { Preferences = [.. group.Preferences.UnionBy(bans, preference => preference.Node, StringComparer.Ordinal)] };
    }

    /// <summary>Asks for the names that the files do not give, and uses the answers wherever the topology names a node.</summary>
    public static ClusterTopology Rename(ClusterTopology topology, ImportedMembership members, ImportContext context)
    {
        var names = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var node in members.Nodes.Where(n => n.NameIsGuessed))
        {
            if (context.Ask("name." + node.Name, ImportQuestionKind.Text, $"What is the host name (uname -n) of the node {node.Name}?",
                required: false, suggested: node.Name) is { } name)
                names[node.Name] = name;
        }
        if (names.Count == 0)
            return topology;
        var document = System.Text.Json.JsonSerializer.SerializeToNode(topology, ContractJson.Default.ClusterTopology)!;
        Rename(document, names, isNode: false);
        return System.Text.Json.JsonSerializer.Deserialize(document, ContractJson.Default.ClusterTopology)!;
    }

    private static void Rename(JsonNode? json, Dictionary<string, string> names, bool isNode)
    {
        string? Renamed(JsonNode? value) =>
            value is JsonValue text && text.TryGetValue<string>(out var old) ? names.GetValueOrDefault(old) : null;
        for (var i = 0; json is JsonArray items && i < items.Count; i++)
        {
            if (isNode && Renamed(items[i]) is { } name)
                items[i] = name;
            else
                Rename(items[i], names, isNode);
        }
        foreach (var (key, value) in (json as JsonObject)?.ToList() ?? [])
        {
            if ((key == "node" || (isNode && key == "name")) && Renamed(value) is { } name)
                json![key] = name;
            else if (key != "parameters")
                Rename(value, names, key == "nodes");
        }
    }
}
