using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Views;

/// <summary>What a change of the topology or an action would do.</summary>
internal static class PlanView
{
    private const int MostImpacts = 50;

    /// <summary>What clients would notice comes first.</summary>
    public static IEnumerable<string> Lines(ShownPlan forecast, bool withStanding) =>
    [
        .. Impacts(forecast).DefaultIfEmpty("Nothing stops, restarts or moves."),
        .. Messages(forecast.Plan.LatentImpacts),
        .. forecast.Objections,
        .. Details(forecast.Plan, withStanding),
    ];

    public static IEnumerable<string> Impacts(ShownPlan forecast) => Messages(forecast.Plan.Impacts).Concat(forecast.Plan.Caveats);

    public static IEnumerable<string> Messages(IReadOnlyList<Impact> impacts) => impacts.Take(MostImpacts + 1)
        .Select((impact, i) => i == MostImpacts ? $"{impacts.Count - i} more are affected; a plan in JSON lists all." : impact.Message);

    public static IEnumerable<string> Details(TopologyPlan plan, bool withStanding) =>
    [
        .. ChangeView.Summarised(plan.Changes),
        .. Summary.Of([.. plan.Moves.Where(move => move.From is null)], move => $"starts on {move.To}", some => some.Select(Move)),
        .. Summary.Of(plan.Hurt, hurt => $"broken connections ({hurt.Why})", some => some.Select(hurt =>
            $"{hurt.Connections} connections of {hurt.Service} on {hurt.Node} "
            + $"{(hurt.Why == "server-removed" ? "may break" : "break")} ({hurt.Why}).")),
        .. Summary.Of([.. plan.Nodes.SelectMany(node => node.Steps.Select(step => (node.Node, step.Command)))],
            step => $"commands on {step.Node}", some => some.Select(step => $"{step.Node}: {step.Command}")),
        .. Risks(plan).Where(risk => withStanding || risk.Standing != true)
            .Select(risk => $"{(risk.Standing == true ? "Standing risk" : "Risk")}: {risk.Message} {risk.Remedy}"),
        .. Unsimulated(plan.Readiness),
        .. plan.Notes.Select(note => "Note: " + note),
    ];

    /// <summary>The new warnings, and on request the standing ones.</summary>
    public static IEnumerable<string> Warnings(ShownPlan forecast, bool withStanding)
    {
        var plan = forecast.Plan;
        Func<ValidationProblem, string> describe = forecast.File is { } file ? file.Describe : Describe;
        var standing = plan.Problems.Where(problem => withStanding && problem.Standing == true);
        var rest = standing.Select(problem => describe(problem) + " (standing)");
        var fresh = plan.Problems.Where(problem => problem.Standing != true).ToList();
        var shown = withStanding ? fresh.Select(describe) : Summary.Of(fresh, problem => problem.Code, some => some.Select(describe));
        return forecast.Remarks.Concat(shown).Concat(rest);
    }

    private static string Describe(ValidationProblem problem) =>
        $"{problem.Severity}: {(problem.Pointer.Length > 0 ? problem.Pointer + ": " : "")}{problem.Message}";

    private static IReadOnlyList<ReadinessRisk> Risks(TopologyPlan plan) => plan.Readiness?.Risks ?? [];

    private static IEnumerable<string> Unsimulated(FailoverReadiness? readiness)
    {
        if (readiness is { Word: not FailoverReadiness.NoGroups } && readiness.Checked < readiness.Failures)
            yield return $"Note: The cluster is large, so the plan simulated {readiness.Checked} of {readiness.Failures} single failures.";
    }

    private static string Move(PlannedMove move) => move switch
    {
        { From: null } => $"Group {move.Group} starts on {move.To}.",
        { To: null } => $"Group {move.Group} stops on {move.From} ({Wording.Reason(move.Reason)}).",
        _ => $"Group {move.Group} moves from {move.From} to {move.To} ({Wording.Reason(move.Reason)}).",
    };
}
