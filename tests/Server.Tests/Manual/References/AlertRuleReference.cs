using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using ClusterPortal.Server.Tests.Monitoring;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Manual.References;

/// <summary>The table of the Prometheus rules in alerts.yml.</summary>
internal static partial class AlertRuleReference
{
    public static string Write() => Markup.Table(["Rule", "Severity", "After", "Summary", "Effect and remedy"],
        from set in JsonNode.Parse(Yaml.ToJson(File.ReadAllText(Promtool.Shipped("alerts.yml"))))!["groups"]!.AsArray()
        from rule in set!["rules"]!.AsArray().OfType<JsonObject>()
        select new[]
        {
            $"`{rule["alert"]!.ToString()["ClusterPortal".Length..]}`",
            (string?)rule["labels"]?["severity"] ?? "the problem's",
            (string?)rule["for"] ?? "",
            Annotation(rule, "summary"),
            Annotation(rule, "description"),
        });

    private static string Annotation(JsonObject rule, string name) =>
        Markup.Of(Label().Replace((string)rule["annotations"]![name]!, label => label.Groups["name"].Value.ToUpperInvariant()));

    [GeneratedRegex(@"\{\{ \$labels\.(?<name>\w+) \}\}", RegexOptions.None, 10_000)]
    private static partial Regex Label();
}
