using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace ClusterPortal.Server.Tests.Upgrade;

/// <summary>What a release wrote and answered. record.py says how it was recorded.</summary>
public sealed record Release(string Commit, string Version)
{
    public static Release First { get; } = new("2fee6c7", "0.1.0");

    public static Release Second { get; } = new("de3be97", "0.2.0");

    public static Release Third { get; } = new("b75e2ce4", "0.3.0");

    public static Release Fourth { get; } = new("0e4fe492", "0.4.0");

    public static Release Fifth { get; } = new("690bac45", "0.5.0");

    public static Release Sixth { get; } = new("b18a09d6", "0.6.0");

    public static Release Seventh { get; } = new("6cad9800", "0.7.0");

    public string PathOf(string name) => Path.Combine(Folder(), Commit, name);

    public string Text(string name) => File.ReadAllText(PathOf(name));

    public JsonObject Json(string name) => JsonNode.Parse(Text(name))!.AsObject();

    public string Token(string name) => (string)Json("credentials.json")["tokens"]![name]!;

    public static void AssertNoneGone(IEnumerable<string> released, IEnumerable<string> today)
    {
        var expected = released.Where(line => !IsCorrected(line)).ToList();
        Assert.NotEmpty(expected);
        var gone = expected.Except(today, StringComparer.Ordinal).ToList();
        Assert.True(gone.Count == 0, $"{gone.Count} gone or changed since the release:\n{string.Join('\n', gone.Take(60))}");
    }

    /// <summary>Each value of a document on a line of its own, after its path. Added members only add lines.</summary>
    public static IEnumerable<string> Lines(JsonNode? node, string path = "") => node switch
    {
        JsonValue url when path.Contains("/alerts/webhooks/", StringComparison.Ordinal) => // 0.1.0 showed their secrets
            [$"{path} = {Shared.Topology.Secrets.HideWebhook(url.ToString())}"],
        JsonValue ms when path.EndsWith("/downtimeMs", StringComparison.Ordinal) => // 0.6.0 stored whole milliseconds, and showed fractions
            [$"{path} = {Math.Round((double)ms)}"],
        JsonObject quoted when quoted["key"]?.ToString() == Shared.Contracts.KeyedMessage.LegacyKey => // it only wraps a plain text
            Lines(quoted["args"]![0], path),
        JsonObject members => members.SelectMany(m => Lines(m.Value, $"{path}/{m.Key}")),
        JsonArray items => items.SelectMany((item, i) => Lines(item, $"{path}/{i}")).Append($"{path} has {items.Count} items"),
        _ => [$"{path} = {node?.ToJsonString()}"],
    };

    /// <summary>0.1.0 and 0.2.0 drew the nodes b and c as unresponsive in two timelines, because the partitioned node a said so.</summary>
    private static bool IsCorrected(string line) => line.Contains("/web/status?at=", StringComparison.Ordinal)
        && line.Split('/').SkipWhile(part => part != "failovers").ToList() is [_, "1" or "2", "lanes", "1" or "2", var spans, ..]
        && spans.StartsWith("spans", StringComparison.Ordinal);

    private static string Folder([CallerFilePath] string source = "") => Path.GetDirectoryName(source)!;
}
