using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>Marks the warnings and risks that a cluster has without the change, so that a new one is not overlooked among them.</summary>
internal static class Standing
{
    /// <summary>By their text, because a change can shift the place in the document.</summary>
    public static IEnumerable<ValidationProblem> Mark(IReadOnlyList<ValidationProblem> problems, ClusterTopology before)
    {
        var known = (problems.Count == 0 ? [] : TopologyRules.Check(before)).Select(p => (p.Code, p.Message)).ToHashSet();
        return problems.Select(problem => known.Contains((problem.Code, problem.Message)) ? problem with { Standing = true } : problem);
    }

    public static FailoverReadiness Mark(FailoverReadiness after, IReadOnlyList<ReadinessRisk> before) => after with
    {
        Risks = [.. after.Risks.Select(risk => before.Any(known => Covers(known, risk)) ? risk with { Standing = true } : risk)],
    };

    private static bool Covers(ReadinessRisk known, ReadinessRisk risk) =>
        (known.Failure, known.Name, known.Effect) == (risk.Failure, risk.Name, risk.Effect)
        && !risk.Affected.Except(known.Affected, StringComparer.Ordinal).Any();
}
