using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats;

namespace ClusterPortal.Server.Topologies;

/// <summary>Any revision in the forms that others read. Secrets are placeholders.</summary>
public sealed class ExportService(LiveClusters live, RevisionStore revisions)
{
    public static IEnumerable<string> Formats => ExportFormats.Writers.Keys;

    /// <param name="revision">Null: the newest.</param>
    public async Task<Answer<IReadOnlyList<ExportedFile>>> ExportAsync(string cluster, string format, long? revision, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<IReadOnlyList<ExportedFile>>(cluster);
        if (!ExportFormats.Writers.TryGetValue(format, out var write))
            return Answers.Not<IReadOnlyList<ExportedFile>>(Codes.NotFound, $"\"{format}\" must be one of: {string.Join(", ", Formats)}.");
        if (revision is null or 0)
            return Answers.Ok(write(head.Hide(head.Topology, head.Revision.Number)));
        if (await revisions.FindAsync(head.Id, revision.Value, cancellationToken) is not { } found)
            return Answers.Not<IReadOnlyList<ExportedFile>>(Codes.NotFound, $"Cluster \"{cluster}\" has no revision {revision}.");
        return Answers.Ok(write(head.Hide(found.Topology, found.Info.Number)));
    }
}
