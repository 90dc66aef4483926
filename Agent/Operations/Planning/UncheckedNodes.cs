using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>
/// Warns of a change after which a group can move to a node that its conditions omit. Unlike the status, a plan sees that a candidate
/// is new, so it can also warn where the lists alone might be deliberate.
/// </summary>
internal static class UncheckedNodes
{
    public static IEnumerable<ValidationProblem> Warnings(ClusterTopology before, ClusterTopology after)
    {
        foreach (var (index, group) in after.Groups.Index())
        {
            if (CheckCoverage.Of(after, group) is not { Omitted.Count: > 0, Checked.Count: > 0 } next)
                continue;
            var earlier = before.Groups.FirstOrDefault(one => one.Name == group.Name) is { } old ? CheckCoverage.Of(before, old) : null;
            var omitted = next.Omitted.Except(earlier?.Omitted ?? [], StringComparer.Ordinal).ToList();
            var addsCandidate = earlier is { Omitted.Count: 0 } && omitted.Except(earlier.Checked, StringComparer.Ordinal).Any();
            if (addsCandidate || (omitted.Count > 0 && next.LooksForgotten))
                yield return Warning(index, next);
        }
    }

    private static ValidationProblem Warning(int index, CheckCoverage coverage) =>
        ValidationProblem.Of($"/groups/{index}/conditions", ProblemCode.NodeUnchecked,
            Sentence.Join([coverage.Message, ProblemRemedies.CheckEveryCandidate(string.Join(", ", coverage.Omitted))]), "warning");
}
