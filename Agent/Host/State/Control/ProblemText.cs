using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.State.Control;

/// <summary>The lines of <c>status</c> that list the cluster's problems, as far as this node and its peers know them.</summary>
internal static class ProblemText
{
    private const int MostProblems = 50;

    /// <summary>The dashboard's title and sentence. Where that one speaks of the portal, the problem's own stands in for it.</summary>
    public static string Verdict(ClusterView? view)
    {
        if (view is null || view.Reports.Count == 0)
            return view is null ? "Unknown. This node has no topology yet." : "Unknown. This node is not a member of the cluster.";
        var reason = view.Verdict.Data.GetValueOrDefault("reason", view.Verdict.Word);
        var problem =
            view.Problems.FirstOrDefault(p => reason == "group-nowhere" ? p.Code is ProblemCode.GroupDown or ProblemCode.GroupBlocked
            : p.Code == reason && reason is ProblemCode.AgentAway or ProblemCode.RevisionUnknown or ProblemCode.Observing);
        var state = problem?.Message ?? Wording.Sentence(view.Verdict);
        return $"{Wording.Title(view.Verdict)}. {Wording.CauseFirst(view, state)}{Wording.Survivors(view)}";
    }

    /// <summary>The remedies that the coordinator names are printed with its plan, and minor warnings with their node.</summary>
    public static IEnumerable<(string Name, string Value)> Of(ClusterView view)
    {
        var problems = view.RootCauses.Where(_ => view.Reports.Count > 0).SelectMany(cause => cause.Consequences.Prepend(cause.Problem))
            .Where(p => p.Severity > ProblemSeverity.Info || !p.Data.ContainsKey("warning")).ToList();
        foreach (var problem in problems.Take(MostProblems))
        {
            yield return ("problem", $"{ProblemWords.Severity(problem)}: {problem.Message} [{problem.Code}]");
            if (ProblemWords.PlanOf(view, problem) is null)
                yield return ("remedy", ProblemWords.Remedy(problem, throughPortal: false));
        }

        if (problems.Count > MostProblems)
            yield return ("problem", $"and {problems.Count - MostProblems} more");
    }
}
