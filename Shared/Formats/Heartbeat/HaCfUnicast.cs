using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Heartbeat;

/// <summary>
/// Joins ucast lines, which name only a peer, into paths with every node's address. What stays unknown remains a medium.
/// </summary>
internal static class HaCfUnicast
{
    public static void Join(ImportedMembership members, List<(SourceFile File, ImportedMembership Says)> each, ImportContext context)
    {
        // The nth interface of each file is one network, whatever the nodes call it.
        var networks =
            each.SelectMany(e => e.Says.Media.Where(m => m.Kind is PathKind.Unicast).GroupBy(m => m.Interface, StringComparer.Ordinal)
                .SelectMany((lines, i) => lines.Select(medium => (Network: i, e.File, Medium: medium))))
            .GroupBy(l => l.Network, l => (l.File, l.Medium)).Select(g => g.ToList()).ToList();
        members.Media.RemoveAll(m => m.Kind is PathKind.Unicast);
        foreach (var lines in networks)
        {
            var isLan = members.Nodes.TrueForAll(n => context.HostAddress(n.Name) is null) && !members.Paths.Exists(p => p.Name == "lan");
            var addresses = Addresses(members, lines, context, isLan);
            var isComplete = addresses.Count == members.Nodes.Count && addresses.Count > 1
                && addresses.Values.Distinct(StringComparer.Ordinal).Count() == addresses.Count;
            // A voter has one address, and a crossover cable does not reach it.
            if (isComplete && context.Request.Voters.All(v => addresses.Values.Any(a => SameNetwork(a, v.Address))))
                Add(members, lines, addresses, isLan || members.Nodes.TrueForAll(n => context.AddressOf(n.Name) == addresses[n.Name]));
            else
                members.Media.AddRange(lines.Select(l => l.Medium));
        }
    }

    private static Dictionary<string,
        string> Addresses(ImportedMembership members, List<(SourceFile File, Medium Medium)> lines, ImportContext context, bool isLan)
    {
        var addresses = new Dictionary<string, string>(StringComparer.Ordinal);
        var written = lines.Select(l => l.Medium.Address!).Distinct(StringComparer.Ordinal).ToList();
        foreach (var node in members.Nodes.Where(n =>
            context.HostAddress(n.Name) is { } known && written.Exists(w => SameNetwork(w, known))))
        {
            if (written.Contains(context.HostAddress(node.Name)!)
                || written.TrueForAll(w => members.Nodes.Exists(n => context.HostAddress(n.Name) == w)))
                addresses[node.Name] = context.HostAddress(node.Name)!;
        }
        foreach (var file in lines.GroupBy(l => l.File).Where(g => g.Count() == 1 && members.Nodes.Count == 2))
        {
            if (HeartbeatCluster.OwnerOf(file.Key, members) is { } owner)
                addresses.TryAdd(members.Nodes.Find(n => n != owner)!.Name, file.First().Medium.Address!);
        }
        Deduce(members, addresses, written);
        var device = lines[0].Medium.Interface;
        foreach (var node in members.Nodes.FindAll(n => !addresses.ContainsKey(n.Name)))
        {
            var answer = isLan ? context.AskAddress(node.Name, required: false)
                : context.Ask($"link.{device}.{node.Name}", ImportQuestionKind.Address,
                $"What is the IP address of {node.Name} on {device}?", required: false);
            if (answer is not null)
                addresses[node.Name] = answer;
        }
        Deduce(members, addresses, written);
        return addresses;
    }

    /// <summary>One node without an address, and one address without a node, belong together if the files list all nodes.</summary>
    private static void Deduce(ImportedMembership members, Dictionary<string, string> addresses, List<string> written)
    {
        if (members.Nodes.FindAll(n => !addresses.ContainsKey(n.Name)) is [var node]
            && written.Except(addresses.Values, StringComparer.Ordinal).ToList() is [var address])
            addresses[node.Name] = address;
    }

    private static void Add(ImportedMembership members, List<(SourceFile File, Medium Medium)> lines,
        Dictionary<string, string> addresses, bool isLan)
    {
        var name = isLan && !members.Paths.Exists(p => p.Name == "lan") ? "lan"
            : ImportedNames.Plain("ucast-" + lines[0].Medium.Interface);
        members.Paths.Add(new HeartbeatPath { Name = name, Kind = PathKind.Unicast, Port = lines[0].Medium.Port });
        foreach (var (i, node) in members.Nodes.Index().ToList())
            members.Nodes[i] = node with { Addresses = [.. node.Addresses, new NodeAddress(name, addresses[node.Name])] };
        foreach (var (_, medium) in lines)
        {
            if (addresses.FirstOrDefault(a => a.Value == medium.Address).Key is { } node)
                medium.Line.Translated($"{medium.Address} is the address of {node}: the unicast path {name} joins all nodes.");
            else
                medium.Line.Warning(medium.Column, $"No node has the address {medium.Address}, so no heartbeats are sent to it.");
        }
    }

    /// <summary>The files give no netmask; /24 and /64 are the usual ones.</summary>
    private static bool SameNetwork(string one, string other) =>
        Topology.Addresses.Parse(one)?.GetAddressBytes() is { } a && Topology.Addresses.Parse(other)?.GetAddressBytes() is { } b
        && a.Length == b.Length && a.AsSpan().CommonPrefixLength(b) >= (a.Length == 4 ? 3 : 8);
}
