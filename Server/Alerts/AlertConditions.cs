using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Alerts;

/// <summary>The problems that open an alert if they last. A node that only the portal cannot reach is no fault of the cluster.</summary>
public static class AlertConditions
{
    /// <summary>The <c>reason</c> of the alerts whose kind is the code of a node's warning.</summary>
    public const string NodeFault = "node-fault";

    public static IReadOnlyList<ClusterAlert> Of(ClusterStatus status, DateTimeOffset now, int silenceSeconds)
    {
        var view = ClusterView.Of(status, now);
        return [.. view.Problems.Where(p => p.Severity > ProblemSeverity.Info).Select(p => Of(p, view, silenceSeconds))
            .OfType<ClusterAlert>()];
    }

    private static ClusterAlert? Of(ClusterProblem problem, ClusterView view, int silenceSeconds) => problem.Code switch
    {
        _ when problem.Data.TryGetValue("warning", out var warning) =>
            Fault(NodeFault, problem.Subject, ("fault", problem.Code), ("warning", warning)) with { Kind = problem.Code },

        // The portal refuses agents whose revision it does not know, so that is the cause of their silence.
        ProblemCode.ClusterSilent when view.Status.UnknownRevisions.Count == 0 && view.Status.Nodes.Any(n => n.Enrolled) =>
            Fault(problem.Code, "", ("seconds", silenceSeconds.ToString(CultureInfo.InvariantCulture))),
        ProblemCode.GroupDown or ProblemCode.GroupBlocked when view.Group(problem.Subject)!.IsWanted =>
            Fault(problem.Code, problem.Subject, ("waiting", problem.Data["waiting"])),
        ProblemCode.NodeLost or ProblemCode.NodePartitioned or ProblemCode.NodeObserving
            when view.Status.Nodes.Any(n => n.Enrolled && n.Name == problem.Subject) => Fault(ProblemCode.NodeLost, problem.Subject),
        ProblemCode.RevisionUnknown or ProblemCode.NoCoordinator or ProblemCode.NoStandby or ProblemCode.PathDown =>
            Fault(problem.Code, problem.Subject, ("nodes", string.Join(", ", problem.Nodes))),
        _ => null,
    };

    private static ClusterAlert Fault(string kind, string subject, params (string Name, string Value)[] more) => new(
        kind, subject, default, more.Concat([("reason", kind), ("subject", subject)]).ToDictionary(StringComparer.Ordinal));
}
