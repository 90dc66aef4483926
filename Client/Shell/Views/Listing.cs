using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Output;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>The columns in which a JSON list is shown.</summary>
/// <param name="columns">Each is a member's name, or HEADER=path with dots between the names.</param>
internal sealed class Listing(params string[] columns)
{
    private const int MostItems = 4;

    public static readonly Listing Clusters = new(
        "cluster=cluster.name", "state=verdict.word", "revision=cluster.revision",
        "nodes=nodesTotal", "up=nodesUp", "agents=agentsConnected");

    public static readonly Listing Nodes = new("node=name", "state", "revision", "agent", "groups");

    public static readonly Listing Groups = new("group=name", "state", "node=nodes", "addresses", "reason");

    public static readonly Listing Services = new("service=name", "address", "port", "servers", "up", "drained");

    public static readonly Listing RealServers = new("service", "server", "drained", "check=health", "serving", "name");

    public IEnumerable<string> Lines(IEnumerable<JsonNode?> rows) => Table.Of(
        Array.ConvertAll(columns, column => column.Split('=')[0].ToUpperInvariant()),
        rows.Select(row => Array.ConvertAll(columns, column => Cell(row, column.Split('=')[^1]))));

    private static string? Cell(JsonNode? row, string path) => path.Split('.').Aggregate(row, (node, name) => node?[name]) switch
    {
        JsonArray items => string.Join(',', items.Take(MostItems).Select(item => item is JsonObject named ? named["name"] : item))
            + (items.Count > MostItems ? $",+{items.Count - MostItems}" : ""),
        JsonValue time when IsTime(path) => Wording.Time(DateTimeOffset.Parse(time.ToString(), CultureInfo.InvariantCulture)),
        var value => value?.ToString(),
    };

    private static bool IsTime(string path) => path is "at" or "lastUsed" or "lastSignIn" || path.EndsWith("At", StringComparison.Ordinal);
}
