using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Revisions;

/// <summary>
/// The revision that a node without state makes of its own topology file. No other node has agreed to it, so it ranks below every
/// edit. See "Starting from a file" in docs/dev/protocol.md.
/// </summary>
public static class FirstRevision
{
    public static RevisionLineage Lineage { get; } = new(EditedAs: 1, QuorateIn: 0, RemovalIn: 0, Removed: [], Ancestors: []);

    public static bool Is(RevisionEnvelope revision) => revision is { Lineage.EditedAs: 1 };

    /// <summary>False until the members have made an edit with quorum, which every cluster from <c>init</c> counts as having.</summary>
    public static bool IsConfirmed(RevisionEnvelope revision) => revision is not { Lineage.QuorateIn: 0 };

    /// <summary>Whether to commit the same topology again, so that no file of a node that starts later can outrank it.</summary>
    /// <param name="hasQuorum">That edit would have quorum.</param>
    /// <param name="isServing">A group runs on this node.</param>
    public static bool NeedsConfirmation(RevisionEnvelope held, bool hasQuorum, bool isServing) =>
        hasQuorum ? !IsConfirmed(held) : isServing && Is(held);
}
