using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Revisions;

/// <summary>Which of two revisions a node keeps. See "Edits without a portal" in docs/dev/protocol.md.</summary>
public static class RevisionOrder
{
    /// <summary>Within one history: why another revision cannot replace the held one. Null: it can.</summary>
    public static Sentence? Objection(RevisionEnvelope offered, RevisionEnvelope held)
    {
        if (offered.Number == held.Number)
            return $"the agent has a different revision {held.Number}, from another history";
        if (offered.Number < held.Number)
            return $"the agent already has the newer revision {held.Number}";
        if (offered.Number == held.Number + 1 && offered.PreviousHash != held.Hash)
            return $"it is not a successor of the agent's revision {held.Number}";
        return null;
    }

    /// <summary>Without a portal: what a node does with the verified revision that it has fetched from the sender.</summary>
    /// <returns>The revision to store, always under a higher number; null: none. A renumbered one needs a new signature.</returns>
    public static RevisionChoice? Choose(RevisionEnvelope held, RevisionEnvelope offered, string self, string sender)
    {
        if (offered.Number < held.Number || (offered.Number, offered.Hash) == (held.Number, held.Hash))
            return null;
        var fromMember = Names(held, sender);

        // The next number would be taken for a successor. A removed node cannot tell the members what it has lost.
        if (Prevails(held, offered, self, sender))
            return new(held with { Number = offered.Number + 2 }, IsRenumbered: true, Displaced: fromMember ? null : offered);
        var isKnownToWin = Continues(offered, held) || (held.Lineage is not null && offered.Lineage is not null);
        if (offered.Number == held.Number || !(fromMember || isKnownToWin))
            return null;
        var lineage = offered.Lineage ?? (offered.Hash == held.Hash ? held.Lineage : null);
        return new(offered with { Lineage = lineage }, IsRenumbered: false, Displaced: held);
    }

    /// <summary>The later revision is known to contain the edit of the earlier one.</summary>
    public static bool Continues(RevisionEnvelope later, RevisionEnvelope earlier)
    {
        return later.Hash == earlier.Hash || later.PreviousHash == earlier.Hash || Ancestor(later, earlier.Hash) is not null;
    }

    private static bool Prevails(RevisionEnvelope held, RevisionEnvelope offered, string self, string sender)
    {
        if (held.Lineage is not { } own)
            return false;
        if (offered.Lineage is { } other)
            return Rank(own) == Rank(other) ? string.CompareOrdinal(held.Hash, offered.Hash) > 0 : Rank(own).CompareTo(Rank(other)) > 0;

        // Stored without a lineage. It had no quorum if it missed an edit that had, and a voter is added only while every node answers.
        return !Continues(offered, held)
            && (Ancestor(held, offered.PreviousHash)?.Number < own.QuorateIn
                || (own.Removed.Contains(sender, StringComparer.Ordinal) && Names(offered, self)));
    }

    /// <summary>It grows with every edit, and a new number leaves it as it is, so two members never outbid each other in turns.</summary>
    private static (long, long, long) Rank(RevisionLineage lineage) => (lineage.QuorateIn, lineage.RemovalIn, lineage.EditedAs);

    private static RevisionAncestor? Ancestor(RevisionEnvelope of, string hash) =>
        of.Lineage?.Ancestors.FirstOrDefault(ancestor => hash.StartsWith(ancestor.Hash, StringComparison.Ordinal));

    private static bool Names(RevisionEnvelope revision, string node) =>
        CanonicalJson.ReadStored(revision.Document).Nodes.Any(declared => declared.Name == node);
}

/// <param name="IsRenumbered">It is the held revision, under a number above the offered one.</param>
/// <param name="Displaced">This node reports whatever <paramref name="Next"/> lacks of it.</param>
public sealed record RevisionChoice(RevisionEnvelope Next, bool IsRenumbered, RevisionEnvelope? Displaced);
