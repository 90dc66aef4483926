using ClusterPortal.Agent.Host.State;

namespace ClusterPortal.Agent.Host.Cli.FromFile;

/// <summary>
/// Whether a node may apply its file, which differs from the cluster's topology. Files have no version numbers, so one node alone may
/// apply only what is evidently the next version. Any other file could be an old one, and needs every node to have it.
/// </summary>
/// <param name="others">By node. Null: that node has no record, so it neither objects nor agrees.</param>
/// <param name="inForce">The digest of the cluster's topology.</param>
internal sealed class FileConsent(FileRecord own, IReadOnlyDictionary<string, FileRecord?> others, string inForce)
{
    public const string Outdated = "The cluster has changed since it ran this file. Bring the file up to date; export prints the topology.";

    private IEnumerable<FileRecord> Records => others.Values.OfType<FileRecord>();

    /// <returns>Null: it may.</returns>
    public string? Objection()
    {
        if (IsNextVersion())
            return null;
        var lacking = others.Where(other => other.Value?.Present != own.Present).Select(other => other.Key).ToList();
        if (lacking.Count > 0)
            return $"It may be older than the cluster's topology, so it waits until the same file is on {string.Join(", ", lacking)}.";
        return Records.All(other => other.IsPending) || IsTakenBack() ? null : Outdated;
    }

    private bool IsNextVersion()
    {
        var hasRun = Records.Append(own).Any(record => record.HasRun(own.Present));
        return !own.IsFirst && !hasRun && Records.All(other => IsKnownHere(other.Present));
    }

    /// <summary>A version that this node has never had may be newer than its own.</summary>
    private bool IsKnownHere(string version) => version == own.Present || version == own.Last || own.HasRun(version);

    /// <summary>This node's file alone had changed, and is now as the others' again. Nothing else has happened in between.</summary>
    private bool IsTakenBack() => own.Last == inForce && Records.All(other => other.Outcome != FileOutcome.Undone);
}
