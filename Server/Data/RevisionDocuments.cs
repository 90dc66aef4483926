using System.Collections.Concurrent;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Data;

/// <summary>
/// Opens the documents of stored revisions. It remembers the newest of each cluster, which the live state holds anyway: a save needs it
/// several times, and a large one takes long to read.
/// </summary>
internal sealed class RevisionDocuments(ClusterKeys keys)
{
    private readonly ConcurrentDictionary<Guid, Opened> _newest = new();

    public Opened Of(RevisionRow row) =>
        _newest.TryGetValue(row.ClusterId, out var known) && known.Hash == row.Hash ? known : Read(row, keys.OpenText(row.Document));

    public Opened OfNewest(RevisionRow row) => _newest[row.ClusterId] = Of(row);

    /// <summary>For a revision that was sealed a moment ago.</summary>
    public void Remember(RevisionRow row, string text) => _newest[row.ClusterId] = Read(row, text);

    public void Forget(Guid clusterId) => _newest.TryRemove(clusterId, out _);

    private static Opened Read(RevisionRow row, string text) => new(row.Hash, text, CanonicalJson.ReadStored(text));

    /// <param name="Text">Exactly what was hashed.</param>
    internal sealed record Opened(string Hash, string Text, ClusterTopology Topology);
}
