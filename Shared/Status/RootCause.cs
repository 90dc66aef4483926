using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>A problem that follows from no other, with those that follow from it.</summary>
/// <param name="Consequences">Outages first. One with several causes stands under the first.</param>
public sealed record RootCause(ClusterProblem Problem, IReadOnlyList<ClusterProblem> Consequences)
{
    /// <value>Of the worst among them, and among its consequences that stand under another cause.</value>
    public ProblemSeverity Severity => Consequences.Append(Problem).Select(one => one.Severity).Append(WorstEffect).Max();

    private ProblemSeverity WorstEffect { get; init; }

    /// <value>Whose remedy is the next step: that for quorum, an operation that ends an outage, or else the repair of the cause.</value>
    public ClusterProblem Next => Consequences.FirstOrDefault(one => one.Code == ProblemCode.NoQuorum)
        ?? Consequences.FirstOrDefault(one => ClientOutcome.IsOutage(one) && one.Remedy.Action is { } action
            && (action.Kind != OperationKind.ConfirmFenced || Problem.Code == ProblemCode.NodeLost)) // never for a node that reports
        ?? Problem;

    /// <summary>The most severe first.</summary>
    /// <param name="problems">Causes before their effects.</param>
    public static IReadOnlyList<RootCause> Of(IReadOnlyList<ClusterProblem> problems)
    {
        var roots = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var (i, problem) in problems.Index())
            roots[problem.Key] = problem.Causes.Select(cause => roots.GetValueOrDefault(cause, i)).Append(i).Min();
        var worst = WorstEffects(problems);
        return [.. problems.GroupBy(problem => roots[problem.Key])
            .Select(tree => new RootCause(tree.First(), [.. tree.Skip(1).OrderByDescending(ClientOutcome.IsOutage)]))
            .Select(root => root with { WorstEffect = worst.GetValueOrDefault(root.Problem.Key) })
            .OrderByDescending(root => root.Severity)];
    }

    private static Dictionary<string, ProblemSeverity> WorstEffects(IReadOnlyList<ClusterProblem> problems)
    {
        var worst = new Dictionary<string, ProblemSeverity>(StringComparer.Ordinal);
        foreach (var effect in problems.Reverse())
        {
            foreach (var cause in effect.Causes)
                worst[cause] = new[] { effect.Severity, worst.GetValueOrDefault(effect.Key), worst.GetValueOrDefault(cause) }.Max();
        }

        return worst;
    }
}
