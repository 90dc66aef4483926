using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Alerting;

/// <summary>What maintenance and timed silences keep from being sent.</summary>
public sealed class Silencing
{
    private readonly HashSet<string> _nodes;
    private readonly HashSet<string> _problems = new(StringComparer.Ordinal);
    private readonly bool _coversDirector;

    public Silencing(ClusterView view, DateTimeOffset now)
    {
        var timed = view.Status.Alerts.Silences.Where(s => s.Until > now).ToList();
        _nodes = view.Status.Topology.Nodes.Where(n => n.Maintenance || view.ReportOf(n.Name)?.Membership.Maintenance == true)
            .Select(n => n.Name).ToHashSet(StringComparer.Ordinal);
        CoversCluster = timed.Exists(s => s.Node is null) || _nodes.Count == view.Status.Topology.Nodes.Count;
        _nodes.UnionWith(timed.Select(s => s.Node).OfType<string>());
        _coversDirector = _nodes.Any(view.Status.Topology.MayDirect);
        foreach (var problem in view.Problems.Where(IsExpected)) // causes come before their effects
            _problems.Add(problem.Key);
    }

    public bool CoversCluster { get; }

    public bool Covers(string? node) => CoversCluster || (node is not null && _nodes.Contains(node));

    public bool Covers(ClusterProblem problem) => CoversCluster || _problems.Contains(problem.Key);

    /// <summary>Work on one node is expected to cost redundancy, but not to harm clients or data.</summary>
    private bool IsExpected(ClusterProblem problem) => problem switch
    {
        { Severity: ProblemSeverity.Critical, Code: not ProblemCode.NodePartitioned } => false,
        { Code: NodeWarning.ReplicaDegraded } when _coversDirector => true, // the node with the other copy reports it
        { SubjectKind: SubjectKind.Node or SubjectKind.Group or SubjectKind.Condition, Nodes: [_, ..] nodes } => nodes.All(_nodes.Contains),
        _ => problem.Causes.Count > 0 && problem.Causes.All(_problems.Contains),
    };
}
