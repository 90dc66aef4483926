using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.CutOver;

/// <summary>
/// Verifies that each node lists only itself where a condition has replaced a virtual server. The condition has lost the real server's
/// address, so the comparison of settings cannot see that all nodes sent their clients to one database.
/// </summary>
internal sealed class SelfCheckReview
{
    public SelfCheckReview(ClusterTopology topology, List<NodeFiles> nodes)
    {
        var holders = topology.Nodes.SelectMany(node => node.Addresses, (node, own) => (node.Name, own.Address))
            .ToLookup(one => Addresses.Parse(one.Address), one => one.Name);
        bool IsOwn(Listed one) => holders[one.Server].Contains(one.Files.Node, StringComparer.Ordinal);
        foreach (var same in nodes.SelectMany(ServersOf).GroupBy(one => one.Key, StringComparer.Ordinal))
        {
            foreach (var one in same.Where(one => !IsOwn(one)))
            {
                // Each node may have a repeated address, as on docker0. But if their own are unknown, it is far more likely one of those.
                var isRepeated = same.Count(other => other.Server.Equals(one.Server)) > 1;
                if (holders.Contains(one.Server) || (isRepeated && holders.Count == 0))
                    Obstacles.Add(Describe(one));
                else if (same.Any(IsOwn) || isRepeated)
                    Objections.Add(Describe(one));
            }
        }
    }

    /// <value>The server is another node's, so a move would send writes to a second database.</value>
    public List<Sentence> Obstacles { get; } = [];

    /// <value>The server may be a third machine, or an address of the node that carries no heartbeats.</value>
    public List<Sentence> Objections { get; } = [];

    /// <summary>The loopback address and the VIP are local on whichever node serves.</summary>
    private static IEnumerable<Listed> ServersOf(NodeFiles files) =>
        from service in files.ReplacedServices()
        from server in service.RealServers
        let address = IPAddress.Parse(server.Address)
        where server.Address != service.Address && !IPAddress.IsLoopback(address)
        select new Listed(files, NodeFiles.AnswerKey(service), address);

    private static Sentence Describe(Listed one)
    {
        var lines = one.Files.Report.Lines;
        var line = lines.FirstOrDefault(l => l.Outcome is not ImportOutcome.Empty && l.Text.Split(' ', '\t')
            .SkipWhile(word => word != "real_server").Any(word => one.Server.Equals(Addresses.Parse(word)))) ?? lines[0];
        return $"{one.Files.Node}: {one.Files.PlaceOf(line)} lists the real server {one.Server}, which does not seem to be this node. "
            + $"The topology has only a condition for it, so clients would reach whichever node has the VIP. "
            + $"Create the cluster again with --answer {one.Key}=all. "
            + $"Without a portal, stop the agents and add --replace to init and join.";
    }

    private sealed record Listed(NodeFiles Files, string Key, IPAddress Server);
}
