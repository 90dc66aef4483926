namespace ClusterPortal.Shared.Contracts;

/// <summary>The history of a revision that a member made. It decides between the edits of two sides of a split.</summary>
/// <param name="EditedAs">The revision's first number. It gets a higher one when it wins over a higher number.</param>
/// <param name="QuorateIn">The number of the last edit that had quorum. The edits after it are provisional.</param>
/// <param name="RemovalIn">The number of the last edit that removed a node.</param>
/// <param name="Removed">The nodes that were removed last, and not added again.</param>
/// <param name="Ancestors">The latest ones, oldest first.</param>
public sealed record RevisionLineage(
    long EditedAs, long QuorateIn, long RemovalIn, IReadOnlyList<string> Removed, IReadOnlyList<RevisionAncestor> Ancestors);

/// <param name="Hash">The first 16 digits of its hash.</param>
public sealed record RevisionAncestor(long Number, string Hash);
