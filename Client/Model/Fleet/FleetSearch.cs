using System.Net;
using System.Runtime.CompilerServices;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Fleet;

/// <summary>Finds clusters, nodes, VIPs, virtual services and real servers by a part of their name or address.</summary>
public static class FleetSearch
{
    public const int LongestQuery = 100;
    public const int MostHits = 30;

    private static readonly ConditionalWeakTable<ClusterTopology, List<Entry>> Indexes = [];

    private enum Fit
    {
        Whole,
        Start,
        Part,
        None,
    }

    /// <summary>Whole matches first, then those that begin with the text. One more than the most, if there are more.</summary>
    public static IReadOnlyList<SearchHit> Find(IEnumerable<ClusterTopology> clusters, string text)
    {
        var wanted = Normalized(text.Trim());
        if (wanted.Length is 0 or > LongestQuery)
            return [];
        return [.. clusters.OrderBy(cluster => cluster.Name, StringComparer.Ordinal)
            .SelectMany(cluster => Indexes.GetValue(cluster, static one => [.. EntriesOf(one)]))
            .Select(entry => (entry.Hit, Fit: entry.Terms.Min(term => FitOf(term, wanted))))
            .Where(found => found.Fit != Fit.None).OrderBy(found => found.Fit).Take(MostHits + 1).Select(found => found.Hit)];
    }

    /// <summary>An IPv6 address can be written in many ways.</summary>
    private static string Normalized(string text)
    {
        var mayBeIpv6 = text.Count(letter => letter == ':') > 1 && !text.StartsWith('[');
        return mayBeIpv6 && IPAddress.TryParse(text, out var address) ? address.ToString() : text;
    }

    private static Fit FitOf(string term, string wanted) => term.IndexOf(wanted, StringComparison.OrdinalIgnoreCase) switch
    {
        < 0 => Fit.None,
        > 0 => Fit.Part,
        _ => term.Length == wanted.Length ? Fit.Whole : Fit.Start,
    };

    private static IEnumerable<Entry> EntriesOf(ClusterTopology cluster) =>
    [
        new(new(cluster.Name, "cluster", cluster.Name, "", "map"), [cluster.Name]),
        .. cluster.Nodes.Select(node => Of(cluster, node)),
        .. cluster.Groups.SelectMany(group => group.Resources.OfType<IpResource>(), (group, vip) => Of(cluster, group, vip)),
        .. cluster.VirtualServices.Select(service => Of(cluster, service)),
        .. ServersOf(cluster),
    ];

    private static Entry Of(ClusterTopology cluster, Node node)
    {
        string[] addresses = [.. node.Addresses.Select(own => Normalized(own.Address))];
        var section = "nodes/" + Uri.EscapeDataString(node.Name);
        return new(new(cluster.Name, "node", node.Name, string.Join(", ", addresses), section), [node.Name, .. addresses]);
    }

    private static Entry Of(ClusterTopology cluster, Group group, IpResource vip) =>
        new(new(cluster.Name, "vip", vip.Address, group.Name, "groups"), [Normalized(vip.Address), vip.Name]);

    private static Entry Of(ClusterTopology cluster, VirtualService service)
    {
        var endpoint = service.Address is { } address ? ServiceRows.Endpoint(address, service.Port) : "";
        return new(new(cluster.Name, "service", service.Name, endpoint, SectionOf(service)), [service.Name, endpoint]);
    }

    private static IEnumerable<Entry> ServersOf(ClusterTopology cluster)
    {
        var nodes = new ServerNodes(cluster);
        return
            from service in cluster.VirtualServices
            from server in service.RealServers
            let endpoint = IpvsCompiler.ServerName(service, server)
            let name = server.Name ?? nodes.Of(server) ?? server.Address
            let hit = new SearchHit(cluster.Name, "server", name, $"{service.Name}, {endpoint}", SectionOf(service))
            select new Entry(hit, [name, Normalized(server.Address), endpoint]);
    }

    private static string SectionOf(VirtualService service) => "services/" + Uri.EscapeDataString(service.Name);

    private sealed record Entry(SearchHit Hit, string[] Terms);
}
