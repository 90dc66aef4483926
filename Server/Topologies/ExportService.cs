using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Topologies;

/// <summary>Any revision in the forms that others read. Secrets are placeholders.</summary>
public sealed class ExportService(LiveClusters live, RevisionStore revisions)
{
    private static readonly Dictionary<string, Func<ClusterTopology, IReadOnlyList<ExportedFile>>> Writers = new(StringComparer.Ordinal)
    {
        ["json"] = t => [new("topology.json", CanonicalJson.WriteIndented(t))],
        ["yaml"] = t => [new("topology.yaml", StampedYaml(CanonicalJson.WriteIndented(t)))],
        ["heartbeat"] = t => Exporter.Heartbeat(WithPlaceholders(t)),
        ["ldirectord"] = t => Exporter.Ldirectord(WithPlaceholders(t)),
        ["ipvsadm"] = Exporter.Ipvsadm,
        ["keepalived"] = t => Exporter.Keepalived(WithPlaceholders(t)),
    };

    public static IEnumerable<string> Formats => Writers.Keys;

    /// <param name="revision">Null: the newest.</param>
    public async Task<Answer<IReadOnlyList<ExportedFile>>> ExportAsync(string cluster, string format, long? revision, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<IReadOnlyList<ExportedFile>>(cluster);
        if (!Writers.TryGetValue(format, out var write))
            return Answers.Not<IReadOnlyList<ExportedFile>>(Codes.NotFound, $"\"{format}\" must be one of: {string.Join(", ", Formats)}.");
        if (revision is null or 0)
            return Answers.Ok(write(head.Hide(head.Topology, head.Revision.Number)));
        if (await revisions.FindAsync(head.Id, revision.Value, cancellationToken) is not { } found)
            return Answers.Not<IReadOnlyList<ExportedFile>>(Codes.NotFound, $"Cluster \"{cluster}\" has no revision {revision}.");
        return Answers.Ok(write(head.Hide(found.Topology, found.Info.Number)));
    }

    private static string StampedYaml(string json) => $"{ExportStamp.OfContent(json).Comment}\n{Yaml.FromJson(json)}";

    /// <summary>These files reach a shell, where asterisks would be a pattern.</summary>
    private static ClusterTopology WithPlaceholders(ClusterTopology hidden) => SecretPlaces.Rewrite(hidden, _ => "PUT-THE-SECRET-HERE");
}
