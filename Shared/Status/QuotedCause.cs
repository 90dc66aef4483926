using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Diagnosis;

namespace ClusterPortal.Shared.Status;

/// <summary>The problem at the root of the verdict, if its message quotes the program or check that has failed.</summary>
/// <param name="RepeatsVerdict">The verdict's sentence would only name the same problem, without those words.</param>
public sealed record QuotedCause(ClusterProblem Problem, bool RepeatsVerdict)
{
    /// <summary>Null: the cluster is healthy, or the verdict's own sentence says as much.</summary>
    public static QuotedCause? Of(ClusterView view)
    {
        if (view.LeadingMove is { } move)
            return OfMove(view, move);
        if (VerdictRules.Worst(view) is not { } worst)
            return null;
        var root = OriginOf(view, worst);
        if (!Quotes(root))
            return null;
        if (worst.Key != root.Key)
            return new(root, RepeatsVerdict: false);

        // The verdict names all servers that are down, and a message only one.
        var isOneOfSeveral = root.Code == ProblemCode.ServerDown
            && view.Problems.Count(other => other.Code == root.Code && other.Severity == root.Severity) > 1;
        return isOneOfSeveral ? null : new(root, !SaysMore(view.Verdict));
    }

    /// <summary>What a problem follows from, or else the problem itself. Planned work is blamed only if no fault adds to it.</summary>
    public static ClusterProblem OriginOf(ClusterView view, ClusterProblem problem)
    {
        var root = view.RootCauses.First(one => one.Consequences.Append(one.Problem).Any(effect => effect.Key == problem.Key)).Problem;
        if (!IsPlanned(root))
            return root;
        return view.Problems.FirstOrDefault(one => problem.Causes.Contains(one.Key, StringComparer.Ordinal) && !IsPlanned(one)) ?? root;
    }

    /// <summary>The cause, and then what follows from it.</summary>
    public string Before(string consequence)
    {
        if (consequence.Length == 0 || consequence == Problem.Message)
            return Problem.Message;
        return Sentence.Text(Paragraph.Of([Problem.Message, consequence]));
    }

    private static bool IsPlanned(ClusterProblem problem) => problem.Code is ProblemCode.NodeStandby or ProblemCode.NodeMaintenance;

    private static bool SaysMore(Verdict verdict) =>
        verdict.Word != VerdictWord.Degraded || verdict.Data.ContainsKey("held") || verdict.Data.ContainsKey("previousRule");

    private static bool Quotes(ClusterProblem problem) => problem.Code switch
    {
        ProblemCode.GroupBlocked => problem.Data.GetValueOrDefault("waiting") == WaitReasons.Cleanup,
        ProblemCode.GroupFailed or ProblemCode.GroupIncomplete or ProblemCode.ConditionFailed or ProblemCode.ResourceImpaired
            or ProblemCode.ServerDown or ProblemCode.HostUnready or ProblemCode.DeliveryFailed or ProblemCode.TableRefused
            or ProblemCode.FenceDeviceDown or ProblemCode.RoutingDown => true,
        _ => false,
    };

    /// <summary>The problems of a move's seconds contradict each other, but the failure that began it stays.</summary>
    private static QuotedCause? OfMove(ClusterView view, MoveView move)
    {
        if (move.Cause is not (OrderCause.ResourceFailed or OrderCause.Condition))
            return null;
        var failure = view.Problems.Where(one => GroupOf(one) == move.Group)
            .FirstOrDefault(one => one.Nodes.Contains(move.From, StringComparer.Ordinal));
        return failure is null ? null : new(failure, RepeatsVerdict: false);
    }

    private static string? GroupOf(ClusterProblem failure) => failure.Code switch
    {
        ProblemCode.GroupFailed => failure.Subject,
        ProblemCode.ConditionFailed => failure.Data["group"],
        _ => null,
    };
}
