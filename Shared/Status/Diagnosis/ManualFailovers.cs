using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Groups that have a standby, but would wait for an operator if their owner failed.</summary>
internal static class ManualFailovers
{
    /// <summary>An older agent refuses the field by which the user accepts the risk.</summary>
    private static readonly Version FirstRelease = new(0, 8, 0);

    public static IEnumerable<Finding> Of(ClusterView view) =>
        from one in view.Groups
        where one is { IsWanted: true, Declared.AcceptManualFailover: not true } && !IsPairOfVips(view, one)
        let risk = one.Plan?.Risk
        where risk is { Reason: FailoverRisk.NoFencing or FailoverRisk.NoQuorum } && AreAllUpgraded(view)
        from owner in one.Owners.Where(risk.Nodes.Contains).Take(1)
        let cure = risk.Reason == FailoverRisk.NoQuorum ? RiskRemedies.NoQuorum : RiskRemedies.NoFencing(owner)
        select new Finding(ProblemCode.ManualFailover, ProblemSeverity.Warning, SubjectKind.Group, one.Name,
            $"{one.Name} will not fail over by itself if {owner} fails.",
            Sentence.Join([cure, ProblemRemedies.AcceptManualFailover(one.Name)]))
        {
            Nodes = [owner],
        };

    /// <summary>Whoever gives such a pair the policy majority has chosen an outage over two owners.</summary>
    private static bool IsPairOfVips(ClusterView view, GroupView group) =>
        view.Status.Topology.Nodes.Count == 2 && !group.Declared.Resources.Any(GroupTakeover.OutlivesAgent);

    private static bool AreAllUpgraded(ClusterView view) => view.Status.Nodes.Select(node => node.Report).OfType<NodeReport>()
        .All(report => Version.TryParse(report.AgentVersion, out var its) && its >= FirstRelease);
}
