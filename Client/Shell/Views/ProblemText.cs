using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>The lines of <c>status</c> that say what is wrong, and what to do.</summary>
/// <param name="view">Null: the node has no topology yet.</param>
internal sealed partial class ProblemText(ClusterView? view)
{
    private const int MostProblems = 50;
    private const int MostNotes = 20;

    /// <inheritdoc cref="StatusText.ClusterSuffix"/>
    public string ClusterSuffix { get; init; } = "";

    public bool WithDetails { get; init; }

    /// <summary>The dashboard's title and sentence.</summary>
    public static string Verdict(ClusterView? view)
    {
        if (view is null)
            return "Unknown. This node has no topology yet.";
        if (IsUnknownToNode(view))
            return "Unknown. This node is not a member of the cluster.";
        var move = view.LeadingMove;
        var title = move is null ? Wording.Title(view.Verdict) : Wording.Title(move);
        var state = move is null ? State(view) : $"Clients may get no answer until group {move.Group} has moved.";
        return $"{title}. {Wording.CauseFirst(view, state)}{Wording.Survivors(view)}";
    }

    /// <summary>Why groups wait, and then the problems. No remedy is given twice.</summary>
    public IEnumerable<StatusLine> Lines()
    {
        List<StatusLine> placement = view is null ? [] : [.. PlacementText.Of(view, WithDetails)];
        var remedies = placement.FindAll(IsRemedy);
        var problems = Problems()
            .Where(line => !IsRemedy(line) || !remedies.Exists(said => said.Text.EndsWith(line.Text, StringComparison.Ordinal)));
        return placement.Concat(problems).Select(WithCluster);
    }

    /// <summary>Without why groups wait.</summary>
    public IEnumerable<StatusLine> OfProblems() => Problems().Select(WithCluster);

    /// <summary>What the nodes remark on, and what changes no verdict.</summary>
    public IEnumerable<StatusLine> Notes()
    {
        var minor = from problem in view?.Problems ?? []
                    where IsMinorWarning(problem)
                    select $"{problem.Subject}: {Wording.Warning(problem.Data["warning"])} [{problem.Code}]";
        var findings = from report in view?.Reports ?? []
                       from finding in report.Preflight
                       where finding is { Check: PreflightCheck.Name or PreflightCheck.Kernel or PreflightCheck.Watchdog }
                       where finding.Grade != "good"
                       select $"{report.Node}: {finding.Detail}";
        var notes = minor.Concat(findings).Order(StringComparer.Ordinal).Select(text => new StatusLine("note", text));
        return StatusLine.AtMost(MostNotes, [.. notes], "status -o yaml");
    }

    private static bool IsUnknownToNode(ClusterView view) => view.Reports.Count == 0 && view.Status.SeenFrom is not null;

    private static bool IsMinorWarning(ClusterProblem problem) =>
        problem.Severity == ProblemSeverity.Info && problem.Data.ContainsKey("warning");

    private static bool IsRemedy(StatusLine line) => line.Label == "remedy";

    /// <summary>Where the dashboard's sentence speaks of the portal or names no cause, the problem's own stands in for it.</summary>
    private static string State(ClusterView view)
    {
        var problem = view.Verdict.Data.GetValueOrDefault("reason", view.Verdict.Word) switch
        {
            "group-nowhere" => view.Problems.FirstOrDefault(one => one.Code is ProblemCode.GroupDown or ProblemCode.GroupBlocked),
            (ProblemCode.AgentAway or ProblemCode.RevisionUnknown) and var code => view.Problems.FirstOrDefault(one => one.Code == code),
            _ => null,
        };
        return problem?.Message ?? Wording.Sentence(view.Verdict);
    }

    [GeneratedRegex("(?<=\"|: )clusterportal [^\"]+", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex Command();

    private StatusLine WithCluster(StatusLine line) =>
        IsRemedy(line) ? line with { Text = Command().Replace(line.Text, command => command.Value + ClusterSuffix) } : line;

    /// <summary>Each cause before its effects. The remedies that the coordinator names are printed with its plan.</summary>
    private IEnumerable<StatusLine> Problems()
    {
        if (view is null || IsUnknownToNode(view))
            yield break;
        if (view.Status.PortalTrouble is { } trouble)
            yield return new("portal", "The portal reports " + trouble);
        var problems = view.RootCauses.SelectMany(cause => cause.Consequences.Prepend(cause.Problem))
            .Where(problem => !IsMinorWarning(problem)).ToList();
        foreach (var problem in problems.Take(MostProblems))
        {
            yield return new("problem", $"{ProblemWords.Severity(problem)}: {problem.Message} [{problem.Code}]{Since(view, problem)}");
            if (ProblemWords.PlanOf(view, problem) is null)
                yield return new("remedy", ProblemWords.Remedy(problem));
        }

        if (problems.Count > MostProblems)
            yield return new("problem", $"and {problems.Count - MostProblems} more: clusterportal status -o yaml");
    }

    /// <summary>Only the portal remembers when a problem began. A guess would change with every call.</summary>
    private string Since(ClusterView cluster, ClusterProblem problem)
    {
        var isKnown = cluster.Status.SeenFrom is null && cluster.Status.Problems?.Any(known => known.Key == problem.Key) == true;
        return WithDetails && isKnown ? $" since {Wording.Time(problem.Since)}" : "";
    }
}
