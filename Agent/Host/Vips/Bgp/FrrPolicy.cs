using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>
/// Follows a VIP through bgpd's running configuration, because FRR cannot try a policy on a route that it does not have. It knows
/// redistribution, prefix lists, and route maps that match on those or on the interface. Whatever else it meets may let the VIP pass.
/// </summary>
internal sealed class FrrPolicy
{
    private const int DeepestCall = 4;

    private readonly ILookup<string, Block> _maps;
    private readonly ILookup<(string Family, string Name), string[]> _lists;
    private readonly List<string[]>? _router;

    public FrrPolicy(string configuration)
    {
        var blocks = new List<Block>();
        foreach (var line in configuration.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            if (line[0] == ' ' && blocks.Count > 0)
                blocks[^1].Lines.Add(words);
            else if (line[0] != '!')
                blocks.Add(new(words, []));
        }

        _maps = blocks.Where(block => block.Head is ["route-map", _, _, _]).ToLookup(block => block.Head[1], StringComparer.Ordinal);
        _lists = blocks.Select(block => block.Head).Where(head => head is [_, "prefix-list", _, "seq", _, _, _, ..])
            .OrderBy(head => Number(head[4])).ToLookup(head => (head[0], head[2]), head => head[5..]);
        _router = blocks.Find(block => block.Head is ["router", "bgp", _] or ["router", "bgp", _, "as-notation", _])?.Lines;
    }

    /// <param name="map">The neighbour's outbound route map, if any.</param>
    /// <param name="list">Its outbound prefix list, if any.</param>
    public bool MayExport(IPAddress vip, string? map, string? list) => _router is null
        || (MayOriginate(_router, vip) && (list is null || Lists(list, vip) != false) && MayPermit(map, vip, device: null));

    private static bool IsIpv6(IPAddress vip) => vip.AddressFamily == AddressFamily.InterNetworkV6;

    private static string KeywordOf(IPAddress vip) => IsIpv6(vip) ? "ipv6" : "ip";

    private static string? After(string keyword, string[] words) => words.SkipWhile(word => word != keyword).ElementAtOrDefault(1);

    private static long? Number(string? word) => long.TryParse(word, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static bool Covers(string[] entry, IPAddress vip)
    {
        var bits = IsIpv6(vip) ? 128 : 32;
        return entry[1] == "any" || (IPNetwork.TryParse(entry[1], out var network) && network.Contains(vip)
            && (Number(After("le", entry)) ?? (After("ge", entry) is null ? network.PrefixLength : bits)) == bits);
    }

    private bool MayOriginate(List<string[]> router, IPAddress vip) => router
        .SkipWhile(line => line is not ["address-family", var family, "unicast"] || family != (IsIpv6(vip) ? "ipv6" : "ipv4"))
        .TakeWhile(line => line is not ["exit-address-family"]).Any(line => line switch
        {
            ["redistribute", "connected" or "local", ..] => MayPermit(After("route-map", line), vip, BgpRouting.RouteDevice),
            ["network", var prefix, ..] => Covers(["permit", prefix], vip),
            _ => line is ["import", ..] or ["redistribute", "table" or "table-direct", ..],
        });

    /// <summary>Null: there is no such list.</summary>
    private bool? Lists(string list, IPAddress vip) => !_lists.Contains((KeywordOf(vip), list)) ? null
        : _lists[(KeywordOf(vip), list)].FirstOrDefault(entry => Covers(entry, vip)) is ["permit", ..];

    /// <summary>A map that does not exist denies everything, but a call of one is skipped.</summary>
    /// <param name="device">Null: unknown.</param>
    private bool MayPermit(string? map, IPAddress vip, string? device, int depth = 0)
    {
        if (map is null || (depth > 0 && !_maps.Contains(map)) || depth > DeepestCall)
            return true;
        foreach (var (head, lines) in _maps[map].OrderBy(entry => Number(entry.Head[3])))
        {
            var matches = lines.Where(line => line is ["match", ..]).Select(line => Matches(line, vip, device)).ToList();
            if (matches.Contains(false))
                continue;
            if (head[2] == "permit" && MayPermit(lines.Find(line => line is ["call", _])?[1], vip, device, depth + 1))
                return true;
            if (!matches.Contains(null))
                return false;
        }

        return false;
    }

    private bool? Matches(string[] clause, IPAddress vip, string? device) => clause switch
    {
        [_, "interface", var name] when device is not null => name == device,
        [_, var family, "address", "prefix-list", var list] when family == KeywordOf(vip) => Lists(list, vip),
        _ => null,
    };

    private sealed record Block(string[] Head, List<string[]> Lines);
}
