using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>
/// The score with which a promotable copy asks to be primary, as a built-in condition of the group that holds the role. So it reaches
/// the coordinator as a weight, and a copy without a score rules its node out.
/// </summary>
public static class PromotionScores
{
    /// <param name="groups">Those that the node may run. Nothing is reported of a clone that is not among them.</param>
    /// <param name="scoreOf">By the name of the clone; null: its copy on this node has set none.</param>
    public static IReadOnlyList<ConditionReport> Of(IReadOnlyList<Group> groups, Func<string, int?> scoreOf) =>
    [
        .. groups.SelectMany(group => group.Resources.OfType<PrimaryResource>()
            .Where(primary => groups.Any(clone => clone.Resources.Any(resource => resource.Name == primary.Of)))
            .Select(primary => Report(group, primary, scoreOf(primary.Of)))),
    ];

    // Pacemaker promotes with a score of 0, and not with a negative one.
    private static ConditionReport Report(Group group, PrimaryResource primary, int? score) => new()
    {
        Group = group.Name,
        Name = primary.Name,
        Kind = ConditionReport.HostKind,
        State = score >= 0 ? ConditionState.Passing : ConditionState.Failing,
        RulesOut = score is not >= 0,
        Weight = Math.Max(0, score ?? 0),
        Detail = score >= 0
            ? Sentence.Text($"{primary.Of} has the promotion score {score}")
            : Sentence.Text($"{primary.Of} has no promotion score: it is stopped here, or its data is not up to date"),
    };
}
