using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Tests.Upgrade;

/// <summary>What agents of a release wrote. record.py says how it was recorded.</summary>
public sealed record Release(string Commit)
{
    public static Release First { get; } = new("2fee6c7");

    public static Release Second { get; } = new("de3be97");

    public static Release Third { get; } = new("b75e2ce4");

    public static Release Fourth { get; } = new("0e4fe492");

    public static Release Fifth { get; } = new("690bac45");

    public static Release Sixth { get; } = new("b18a09d6");

    public static Release Seventh { get; } = new("6cad9800");

    /// <value>The only one whose packets, help, metrics and status are kept.</value>
    public static Release Previous => Seventh;

    public Guid Cluster => (Guid)Json("state/a/identity.json")["clusterId"]!;

    public RevisionEnvelope Revision =>
        JsonSerializer.Deserialize(Text("state/a/revision.json"), ContractJson.Default.RevisionEnvelope)!;

    public string PathOf(string name) => Path.Combine(Folder(), Commit, name);

    public string Text(string name) => File.ReadAllText(PathOf(name));

    public JsonNode Json(string name) => JsonNode.Parse(Text(name))!;

    public void CopyState(string node, string to)
    {
        var from = PathOf("state/" + node);
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    public static void AssertNoneGone(IEnumerable<string> released, IEnumerable<string> today)
    {
        var expected = released.ToList();
        Assert.NotEmpty(expected);
        var gone = expected.Except(today, StringComparer.Ordinal).ToList();
        Assert.True(gone.Count == 0, $"{gone.Count} gone or changed since the release:\n{string.Join('\n', gone.Take(60))}");
    }

    /// <summary>Each value of a document after its path. Added members only add lines.</summary>
    public static IEnumerable<string> Values(JsonNode? node, string path = "") => node switch
    {
        JsonObject members => members.SelectMany(m => Values(m.Value, $"{path}/{m.Key}")),
        JsonArray items => items.SelectMany((item, i) => Values(item, $"{path}/{i}")).Append($"{path} has {items.Count} items"),
        _ => [$"{path} = {node?.ToJsonString()}"],
    };

    private static string Folder([CallerFilePath] string source = "") => Path.GetDirectoryName(source)!;
}
