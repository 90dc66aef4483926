using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Model;

/// <summary>
/// Orders problems for a list that indents effects. Outages come first; every other effect stands below the last of its causes.
/// </summary>
public static class ProblemRows
{
    /// <param name="problems">Causes before their effects.</param>
    public static IEnumerable<ClusterProblem> Of(IReadOnlyList<ClusterProblem> problems) =>
        BelowCauses(problems).OrderByDescending(ClientOutcome.IsOutage);

    public static bool IsIndented(ClusterProblem problem) => problem is { Causes.Count: > 0 } && !ClientOutcome.IsOutage(problem);

    private static IEnumerable<ClusterProblem> BelowCauses(IReadOnlyList<ClusterProblem> problems)
    {
        var missing = problems.ToDictionary(problem => problem.Key, problem => problem.Causes.Count, StringComparer.Ordinal);
        var effects = problems.SelectMany(problem => problem.Causes.Select(cause => (Cause: cause, Effect: problem)))
            .ToLookup(link => link.Cause, link => link.Effect, StringComparer.Ordinal);
        var next = new Stack<ClusterProblem>(problems.Where(problem => problem.Causes.Count == 0).Reverse());
        while (next.TryPop(out var problem))
        {
            yield return problem;
            foreach (var effect in effects[problem.Key].Reverse().Where(effect => --missing[effect.Key] == 0))
                next.Push(effect);
        }
    }
}
