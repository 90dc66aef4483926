using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Alerting;

/// <summary>The problems that open an alert if they last: all but the steps of an installation and what an operator has set.</summary>
public static class AlertConditions
{
    /// <summary>The <c>reason</c> of the alerts whose kind is the code of a node's warning.</summary>
    public const string NodeFault = "node-fault";

    private const int MostCauses = 3;

    /// <param name="only">The keys of the problems to look at; null: all.</param>
    public static IReadOnlyList<ClusterAlert> Of(
        ClusterStatus status, DateTimeOffset now, int silenceSeconds, IReadOnlySet<string>? only = null)
    {
        var view = ClusterView.Of(status, now);
        var silencing = new Silencing(view, now);
        var faults = view.Problems.Where(p => p.Severity > ProblemSeverity.Info || p.Code == ProblemCode.PortalUpkeep)
            .Where(p => only?.Contains(p.Key) != false && IsFault(p, view)).ToList();
        var roots = RootsByConsequence(faults);
        return faults.ConvertAll(p => Of(p, roots.GetValueOrDefault(p.Key), view, silenceSeconds) with { Silenced = silencing.Covers(p) });
    }

    /// <summary>
    /// By the key of each fault that follows from another: the fault at the start of that chain. The same warning on several nodes has one
    /// cause, so the first stands for them all.
    /// </summary>
    private static Dictionary<string, ClusterProblem> RootsByConsequence(List<ClusterProblem> faults)
    {
        var roots = new Dictionary<string, ClusterProblem>(StringComparer.Ordinal);
        foreach (var alike in RootCause.Of(faults).GroupBy(root => CauseOf(root.Problem)))
        {
            var incident = alike.SelectMany(root => root.Consequences.Prepend(root.Problem)).ToList();
            foreach (var consequence in incident.Skip(1))
                roots.Add(consequence.Key, incident[0]);
        }

        return roots;
    }

    private static (string Code, string Words) CauseOf(ClusterProblem root) => root switch
    {
        { Code: ProblemCode.HostUnready, Item: { } check } => (root.Code, check),
        _ => (root.Code, root.Data.GetValueOrDefault("warning") ?? root.Key),
    };

    private static bool IsFault(ClusterProblem problem, ClusterView view) => KindOf(problem) switch
    {
        _ when problem.Data.ContainsKey("warning") => true,

        // While the network is down, each node misses all others and whatever it checks. The outage says it all.
        var kind when (kind == ProblemCode.NodeLost || problem.Severity < ProblemSeverity.Critical) && kind != ProblemCode.NoQuorum
            && NetworkSilence.IsTotal(view) => false,
        ProblemCode.WaitingForAgents or ProblemCode.NoAgent or ProblemCode.Observing
            or ProblemCode.NodeStandby or ProblemCode.NodeMaintenance => false,

        // The portal refuses agents whose revision it does not know, so that is the cause of their silence.
        ProblemCode.ClusterSilent => view.Status.UnknownRevisions.Count == 0 && view.Status.Nodes.Any(n => n.Enrolled),

        // The alert of a partitioned owner does not say that clients are affected, and a silence of the node covers it.
        ProblemCode.NotServed => !ServedView.IsExplained(view, problem with
        {
            Causes = [.. problem.Causes.Where(key => !key.StartsWith(ProblemCode.NodePartitioned, StringComparison.Ordinal))],
        }),
        ProblemCode.GroupDown or ProblemCode.GroupBlocked => view.Group(problem.Subject)!.IsWanted,
        ProblemCode.NodeLost or ProblemCode.AgentAway => view.Status.Nodes.Any(n => n.Enrolled && n.Name == problem.Subject),
        _ => true,
    };

    /// <summary>A node that reboots passes through several of these, and is one alert.</summary>
    private static string KindOf(ClusterProblem problem) =>
        problem.Code is ProblemCode.NodePartitioned or ProblemCode.NodeObserving ? ProblemCode.NodeLost : problem.Code;

    /// <param name="root">The fault that the problem follows from, if any.</param>
    private static ClusterAlert Of(ClusterProblem problem, ClusterProblem? root, ClusterView view, int silenceSeconds)
    {
        var kind = KindOf(problem);
        var warning = problem.Data.GetValueOrDefault("warning");
        var rootKey = root is null ? null : ClusterProblem.KeyOf(KindOf(root), root.Subject, root.Item);
        (string Name, string? Value)[] data =
        [
            ("reason", warning is null ? kind : NodeFault), ("subject", problem.Subject), ("nodes", string.Join(", ", problem.Nodes)),
            ("item", problem.Item),
            ("severity", problem.Severity == ProblemSeverity.Critical ? Notice.Critical : Notice.Warning),
            ("message", problem.Message), ("remedy", problem.Remedy.Message),
            ("root", OriginMessage(problem, view)),
            ("cause", CauseMessages(problem, view)),
            ("follows", rootKey),
            ("since", problem.Since.ToString("O", CultureInfo.InvariantCulture)),
            ("fault", warning is null ? null : kind), ("warning", warning), ("waiting", problem.Data.GetValueOrDefault("waiting")),
            ("seconds", kind == ProblemCode.ClusterSilent ? silenceSeconds.ToString(CultureInfo.InvariantCulture) : null),
        ];

        // A program's output may hold NUL, which PostgreSQL refuses.
        return new(kind, problem.Subject, default,
            data.Where(d => d.Value is not null).ToDictionary(d => d.Name, d => d.Value!.Replace('\0', ' '), StringComparer.Ordinal));
    }

    /// <summary>The message of the problem that this one goes back to. Null: it is its own origin.</summary>
    private static string? OriginMessage(ClusterProblem problem, ClusterView view)
    {
        if (problem.Causes.Count == 0)
            return null;
        var origin = QuotedCause.OriginOf(view, problem);
        return origin.Key == problem.Key ? null : origin.Message;
    }

    /// <summary>The problem's direct causes as one text, after a drill that explains it. Null: there are none.</summary>
    private static string? CauseMessages(ClusterProblem problem, ClusterView view)
    {
        var causes = problem.Causes.Take(MostCauses).Select(key => view.Problems.First(p => p.Key == key).Message).ToList();
        var mayBeDrill = problem.Code is ProblemCode.NodePartitioned or ProblemCode.NoQuorum;
        if (mayBeDrill && view.DrillAt(view.Status.At) is { } drill)
            causes.Insert(0, Sentence.Text($"The drill \"{drill}\" is running."));
        return causes.Count > 0 ? Alert.Sentences(causes) : null;
    }
}
