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

    /// <value>The disk is not known to have the data that the replica record names.</value>
    public bool LacksData { get; init; }

    /// <value>No copy is known to have it.</value>
    public bool Lost { get; init; }

    /// <value>An absent voter may have a later record.</value>
    public bool Unconfirmed { get; init; }

    /// <value>Why the comparison of a database's copies rules this one out.</value>
    public Sentence? Veto { get; init; }

    /// <value>That comparison has no result yet.</value>
    public bool IsPending { get; init; }

    /// <summary>DRBD's OCF agent gives a consistent disk no score, because it cannot tell whether it is current. The record can.</summary>
    public static CopyRating Of(int? score, string node, ReplicaStatus? status, DiskState disk) => status?.Record switch
    {
        null or { Current: [] } => new(score, []),
        { Data.Lost: true } => new(score, []) { Lost = true },
        var record when record.Excludes(node) => new(score, record.Current),
        _ => new(score ?? (disk == DiskState.Consistent ? 0 : null), [])
        {
            LacksData = status.LacksData,
            Unconfirmed = status.MayBeSuperseded,
        },
    };

    /// <summary>Why the cluster's records forbid a promotion; null: it does not.</summary>
    public Sentence? Objection(string clone) => this switch
    {
        { Lost: true } => $"no copy of {clone} has all acknowledged writes. Put the original disk back, or run drbd-accept-copy",
        { Current.Count: > 0 } =>
            $"{clone} may lack acknowledged writes here; they are on {string.Join(", ", Current)}. Let DRBD resynchronise from there",
        { LacksData: true } => $"{clone} does not show the recorded data generation here. Let DRBD resynchronise from a current copy",
        { Unconfirmed: true } => $"too few voters have the replica record of {clone}. Bring the others back, or run drbd-accept-copy",
        _ => Veto,
    };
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

    /// <summary>Coordinated clones wait while the cluster cannot keep their attributes.</summary>
    public static IEnumerable<ConditionReport> WithoutAttributes(IReadOnlyList<Group> groups, AttributeAccess access) =>
        from clones in access is AttributeAccess.MemberWithoutEntry or AttributeAccess.Unconfirmed ? groups : []
        from clone in clones.Resources.Where(resource => resource is OcfResource { Coordinated: true })
        select new ConditionReport
        {
            Group = clones.Name,
            Name = clone.Name,
            Kind = ConditionReport.HostKind,
            State = ConditionState.Failing,
            RulesOut = true,
            Detail = access == AttributeAccess.MemberWithoutEntry
                ? Sentence.Text($"a member does not keep the attributes of {clone.Name}. Check its revision and version")
                : Sentence.Text($"too few voters have the attributes of {clone.Name}. Bring the others back"),
        };

    // Pacemaker promotes with a score of 0, and not with a negative one.
    private static ConditionReport Report(Group group, PrimaryResource primary, CopyRating rating)
    {
        var objection = rating.Objection(primary.Of);
        var score = objection is null ? rating.Score : null;
        return new()
        {
            Group = group.Name,
            Name = primary.Name,
            Kind = ConditionReport.HostKind,
            State = rating.IsPending ? ConditionState.Pending : score >= 0 ? ConditionState.Passing : ConditionState.Failing,
            RulesOut = !rating.IsPending && score is not >= 0,
            Weight = Math.Max(0, score ?? 0),
            Detail = objection is { } reason ? Sentence.Text(reason)
                : rating.IsPending ? Sentence.Text($"the copies of {primary.Of} are being compared")
                : score >= 0 ? Sentence.Text($"{primary.Of} has the promotion score {score}")
                : rating.RefusedCall is { } call ? Sentence.Text($"{primary.Of} has no promotion score: {call} is not supported")
                : Sentence.Text($"{primary.Of} has no promotion score: it is stopped here, or its data is not up to date"),
        };
    }
}
