namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>What a user's FRR configuration says about BGP in the default VRF. It reads a hand-written file as well as vtysh's.</summary>
internal sealed class FrrConfiguration
{
    private readonly HashSet<string> _maps = new(StringComparer.Ordinal);
    private readonly List<(string Family, string[] Words)> _statements = [];

    public FrrConfiguration(string text)
    {
        var (inRouter, family) = (false, "");
        foreach (var words in text.Split('\n').Select(line => line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)))
        {
            switch (words)
            {
                case ["route-map", var name, "permit" or "deny", _]:
                    _maps.Add(name);
                    break;
                case ["router", ..]:
                    inRouter = words is [_, "bgp", _, .. ([] or ["as-notation", _] or ["vrf", "default", ..])];
                    (family, LocalAs) = ("ipv4", inRouter ? words[2] : LocalAs);
                    break;
                case ["address-family", var name, .. var kind]:
                    family = kind is [] or ["unicast"] ? name : "";
                    break;
                case ["exit-address-family" or "exit"]:
                    family = "ipv4";
                    break;
                case [_, ..] when inRouter && family != "":
                    _statements.Add((family, words));
                    break;
            }
        }
    }

    /// <value>Null: there is no BGP instance.</value>
    public string? LocalAs { get; }

    /// <value>The statements that can keep a redistributed route from a neighbour.</value>
    public IEnumerable<string> OutboundFilters => Lines(words =>
        words is ["neighbor", _, "route-map" or "prefix-list" or "filter-list" or "distribute-list", _, "out"]
        || (words[0] == "aggregate-address" && words.Any(word => word is "summary-only" or "suppress-map")));

    public IEnumerable<string> HostNetworks => Lines(words => words is ["network", var prefix, ..]
        && prefix.EndsWith(prefix.Contains(':', StringComparison.Ordinal) ? "/128" : "/32", StringComparison.Ordinal));

    public bool HasMap(string name) => _maps.Contains(name);

    /// <summary>Null: the family does not redistribute connected routes.</summary>
    public Redistribution? Connected(string family) => _statements
        .Where(statement => statement.Family == family && statement.Words is ["redistribute", "connected", ..])
        .Select(statement => new Redistribution(After("route-map", statement.Words), After("metric", statement.Words))).LastOrDefault();

    private static string? After(string keyword, string[] words) =>
        words.Chunk(2).FirstOrDefault(pair => pair[0] == keyword)?.ElementAtOrDefault(1);

    private IEnumerable<string> Lines(Func<string[], bool> wanted) =>
        _statements.Where(s => wanted(s.Words)).Select(s => string.Join(' ', s.Words)).Distinct(StringComparer.Ordinal);

    public sealed record Redistribution(string? Map, string? Metric);
}
