using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Alerting;

/// <summary>The problems that only mean that a cluster, node or group is still being installed.</summary>
public static class Deployment
{
    /// <summary>None of the cluster's groups has ever run, so it has no clients to lose.</summary>
    public static bool IsFirst(ClusterView view, FirstStarts starts) =>
        !starts.HasStarted && view.Groups.Any(group => group.IsWanted) && view.Status.UnknownRevisions.Count == 0;

    /// <summary>The keys of those that wait for a first start, and of the warnings that follow from nothing else.</summary>
    public static HashSet<string> Awaited(ClusterView view, FirstStarts starts)
    {
        var keys = new HashSet<string>(StringComparer.Ordinal);
        foreach (var problem in view.Problems.Where(IsAwaited)) // causes come before their effects
            keys.Add(problem.Key);
        return keys;

        bool IsAwaited(ClusterProblem problem) => problem.Code switch
        {
            ProblemCode.NodeLost or ProblemCode.NodePartitioned or ProblemCode.NodeObserving or ProblemCode.NoAgent =>
                !starts.HasJoined(problem.Subject),
            ProblemCode.NoQuorum => !starts.HasStarted && !view.Status.Nodes.Any(node => starts.HasJoined(node.Name)),
            ProblemCode.GroupDown or ProblemCode.GroupBlocked => !starts.HasRun(problem.Subject) && problem.Causes.All(keys.Contains),
            ProblemCode.RevisionBehind => problem.Severity == ProblemSeverity.Info,
            ProblemCode.ServerDown => false, // the server may have had clients before it got an agent
            _ => problem is { Severity: < ProblemSeverity.Critical, Causes.Count: > 0 } && problem.Causes.All(keys.Contains),
        };
    }
}
