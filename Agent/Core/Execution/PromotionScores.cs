using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>What decides whether this node's copy of a promotable clone may be promoted.</summary>
/// <param name="Score">Null: the copy has set none.</param>
/// <param name="Current">If the replica record excludes this copy: the nodes that it lists. Otherwise empty.</param>
public sealed record CopyRating(int? Score, IReadOnlyList<string> Current)
{
    /// <value>The last call of crm_attribute or crm_master that the agent's stand-in refused.</value>
    public string? RefusedCall { get; init; }

    /// <summary>DRBD's OCF agent gives a consistent disk no score, because it cannot tell whether it is current. The record can.</summary>
    public static CopyRating Of(int? score, string node, ReplicaRecord? record, DiskState disk) =>
        record is null or { Current: [] } ? new(score, [])
        : record.Excludes(node) ? new(score, record.Current)
        : new(score ?? (disk == DiskState.Consistent ? 0 : null), []);

    public Sentence Stale(string clone) =>
        $"{clone} may lack acknowledged writes here; they are on {string.Join(", ", Current)}. Let DRBD resynchronise from there";
}

/// <summary>
/// The score with which a promotable copy asks to be primary, as a built-in condition of the group that holds the role. So it reaches
/// the coordinator as a weight, and a copy that has no score or is stale rules its node out.
/// </summary>
public static class PromotionScores
{
    /// <param name="groups">Those that the node may run. Nothing is reported of a clone that is not among them.</param>
    /// <param name="ratingOf">By the name of the clone.</param>
    public static IReadOnlyList<ConditionReport> Of(IReadOnlyList<Group> groups, Func<string, CopyRating> ratingOf) =>
    [
        .. groups.SelectMany(group => group.Resources.OfType<PrimaryResource>()
            .Where(primary => groups.Any(clone => clone.Resources.Any(resource => resource.Name == primary.Of)))
            .Select(primary => Report(group, primary, ratingOf(primary.Of)))),
    ];

    // Pacemaker promotes with a score of 0, and not with a negative one.
    private static ConditionReport Report(Group group, PrimaryResource primary, CopyRating rating)
    {
        var score = rating.Current.Count > 0 ? null : rating.Score;
        return new()
        {
            Group = group.Name,
            Name = primary.Name,
            Kind = ConditionReport.HostKind,
            State = score >= 0 ? ConditionState.Passing : ConditionState.Failing,
            RulesOut = score is not >= 0,
            Weight = Math.Max(0, score ?? 0),
            Detail = rating.Current.Count > 0 ? Sentence.Text(rating.Stale(primary.Of))
                : score >= 0 ? Sentence.Text($"{primary.Of} has the promotion score {score}")
                : rating.RefusedCall is { } call ? Sentence.Text($"{primary.Of} has no promotion score: {call} is not supported")
                : Sentence.Text($"{primary.Of} has no promotion score: it is stopped here, or its data is not up to date"),
        };
    }
}
