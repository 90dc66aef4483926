using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model;

/// <summary>Orders problems for a list that indents effects: each effect stands below the last of its causes.</summary>
public static class ProblemRows
{
    /// <param name="problems">Causes before their effects.</param>
    public static IEnumerable<ClusterProblem> Of(IReadOnlyList<ClusterProblem> problems)
    {
        ArgumentNullException.ThrowIfNull(problems);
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
