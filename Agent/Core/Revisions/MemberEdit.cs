using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Revisions;

/// <summary>Numbers an edit in a cluster without a portal, and records whether it had quorum.</summary>
/// <param name="held">The revision that is edited, whose topology is <paramref name="current"/>.</param>
/// <param name="present">The members that get the edit now.</param>
/// <param name="reports">Theirs.</param>
public sealed class MemberEdit(
    RevisionEnvelope held, ClusterTopology current, IReadOnlyList<string> present, IReadOnlyList<MembershipReport> reports)
{
    private const int Remembered = 32;
    private const int HashDigits = 16;

    /// <summary>A revision without a lineage may have had quorum and may have removed a node, so no earlier one must outrank it.</summary>
    private readonly RevisionLineage _before = held.Lineage ?? new(held.Number, held.Number, held.Number, [], []);

    /// <summary>
    /// No other side of a split can have it too. A provisional removal may have removed the majority, so its votes count only while
    /// those in force give quorum as well.
    /// </summary>
    public bool HasQuorum => 2 * current.Nodes.Where(node => IsPresent(node.Name)).Sum(VotesOf) > current.Nodes.Sum(VotesOf)
        && (_before.RemovalIn <= _before.QuorateIn || reports.Any(report => report.Quorate && report.Partition.All(IsPresent)));

    /// <summary>
    /// The number of a revision that some member does not get now. Each side of a split has its own first member, and so its own numbers.
    /// They are at least 2 apart, so the higher revision is never taken for the successor of the lower one.
    /// </summary>
    /// <param name="position">Of the first member that gets it, among all nodes.</param>
    public static long NumberApart(long highest, int position, int nodes)
    {
        var number = highest + 3; // an interrupted change may have left the next number on the other side
        while (number % (2 * nodes) != 2 * position)
            number++;
        return number;
    }

    /// <summary>The lineage of the new revision, with its number.</summary>
    /// <param name="draft">It keeps one of the members that are present.</param>
    /// <param name="agree">All of those hold the revision that is edited.</param>
    public RevisionLineage Next(ClusterTopology draft, bool agree)
    {
        var names = current.Nodes.Select(node => node.Name).Order(StringComparer.Ordinal).ToList();
        var kept = draft.Nodes.Select(node => node.Name).ToHashSet(StringComparer.Ordinal);
        var first = names.FindIndex(name => IsPresent(name) && kept.Contains(name));
        var number = agree && present.Count == names.Count && first == 0 ? held.Number + 1 : NumberApart(held.Number, first, names.Count);
        return new(number, HasQuorum ? number : _before.QuorateIn, kept.IsSupersetOf(names) ? _before.RemovalIn : number,
            [.. _before.Removed.Concat(names).Where(name => !kept.Contains(name)).TakeLast(Remembered)],
            [.. _before.Ancestors.Append(new(held.Number, held.Hash[..HashDigits])).TakeLast(Remembered)]);
    }

    private bool IsPresent(string node) => present.Contains(node, StringComparer.Ordinal);

    /// <summary>Where one vote is enough, the half with fewer votes can replace the other, so each node counts once.</summary>
    private int VotesOf(Node node) => current.Quorum.Policy is QuorumPolicy.TwoNode or QuorumPolicy.Ping ? 1 : node.Votes;
}
