using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Revisions;

/// <summary>A revision that lost to one from the other side of a split.</summary>
/// <param name="WinnerHash">Of that other revision.</param>
/// <param name="Changes">What the winner lacks, as in a plan. It has no values, which may be secret.</param>
public sealed record LostEdit(long Number, string WinnerHash, IReadOnlyList<string> Changes)
{
    /// <summary>Null: nothing is lost.</summary>
    /// <param name="earlier">The revisions that this node still has, newest first.</param>
    public static LostEdit? Of(RevisionEnvelope displaced, RevisionEnvelope winner, IEnumerable<RevisionEnvelope> earlier)
    {
        // A first revision is no edit. Its node still has the file, and reports that itself.
        if (FirstRevision.Is(displaced) || RevisionOrder.Continues(winner, displaced))
            return null;
        var kept = earlier.ToList();
        if (!MayHaveForked(displaced, winner, kept))
            return null;
        var differences = Between(winner, displaced);
        var common = kept.Find(old => RevisionOrder.Continues(winner, old) && RevisionOrder.Continues(displaced, old));
        var lost = common is null ? differences
            : Between(common, displaced).FindAll(made => differences.Exists(other => IsWithin(made, other) || IsWithin(other, made)));
        return lost is [] ? null : new(displaced.Number, winner.Hash, lost.ConvertAll(change => $"{change.Change} {change.Pointer}"));
    }

    /// <summary>
    /// It is certain if the winner lists its ancestors back to that time. Otherwise an edit is part of every later one if it had quorum,
    /// or, without a lineage, if there is no gap before its number.
    /// </summary>
    private static bool MayHaveForked(RevisionEnvelope displaced, RevisionEnvelope winner, List<RevisionEnvelope> kept) =>
        (winner.Lineage?.Ancestors is [var oldest, ..] && oldest.Number <= (displaced.Lineage?.EditedAs ?? displaced.Number))
        || winner.PreviousHash == displaced.PreviousHash
        || (displaced.Lineage is { } own && winner.Lineage is not null ? own.QuorateIn != own.EditedAs
            : kept is [var last, ..] && last.Number < displaced.Number - 1);

    private static List<TopologyChange> Between(RevisionEnvelope from, RevisionEnvelope to) =>
        [.. TopologyDiff.Compute(CanonicalJson.ReadStored(from.Document), CanonicalJson.ReadStored(to.Document))];

    private static bool IsWithin(TopologyChange inner, TopologyChange outer) =>
        (inner.Pointer + "/").StartsWith(outer.Pointer + "/", StringComparison.Ordinal);
}
