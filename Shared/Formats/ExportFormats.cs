using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>The formats of an export by name. Each takes a topology whose secrets are hidden.</summary>
public static class ExportFormats
{
    public static readonly Dictionary<string, Func<ClusterTopology, IReadOnlyList<ExportedFile>>> Writers = new(StringComparer.Ordinal)
    {
        ["json"] = t => [new("topology.json", CanonicalJson.WriteIndented(t))],
        ["yaml"] = t => [new("topology.yaml", StampedYaml(CanonicalJson.WriteIndented(t)))],
        ["heartbeat"] = t => Exporter.Heartbeat(WithPlaceholders(t)),
        ["ldirectord"] = t => Exporter.Ldirectord(WithPlaceholders(t)),
        ["ipvsadm"] = Exporter.Ipvsadm,
        ["keepalived"] = t => Exporter.Keepalived(WithPlaceholders(t)),
    };

    private static string StampedYaml(string json) => $"{ExportStamp.OfContent(json).Comment}\n{Yaml.FromJson(json)}";

    /// <summary>These files reach a shell, where asterisks would be a pattern.</summary>
    private static ClusterTopology WithPlaceholders(ClusterTopology hidden) => SecretPlaces.Rewrite(hidden, _ => "PUT-THE-SECRET-HERE");
}
