using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Control;

/// <summary>The lines of <c>status</c> that list the cluster's problems, as far as this node and its peers know them.</summary>
internal static class ProblemText
{
    private const int MostProblems = 50;

    /// <summary>These concern the portal's own knowledge, which a node does not have.</summary>
    private static readonly string[] OfThePortal = [ProblemCode.AgentAway, ProblemCode.RevisionUnknown];

    public static ClusterView View(ClusterTopology topology, NodeReport own, PeerReports peers)
    {
        List<NodeReport> reports = [own, .. peers.Reports];
        return ClusterView.Of(new ClusterStatus
        {
            Version = 0,
            At = own.At,
            Cluster = new(Guid.Empty, topology.Name, reports.Max(report => report.RevisionNumber), "", own.At),
            Topology = topology,
            Nodes = [.. topology.Nodes.Select(node => new NodeStatus
            {
                Name = node.Name,
                Enrolled = true,
                Connected = true,
                ReportedAt = own.At,
                Report = reports.Find(report => report.Node == node.Name),
            })],
        });
    }

    /// <summary>The remedies that the coordinator names are printed with its plan, and minor warnings with their node.</summary>
    public static IEnumerable<(string Name, string Value)> Of(ClusterView view)
    {
        var problems = view.Problems.Where(p => view.Reports.Count > 0 && !OfThePortal.Contains(p.Code, StringComparer.Ordinal))
            .Where(p => p.Severity > ProblemSeverity.Info || !p.Data.ContainsKey("warning"))
            .OrderByDescending(p => ClientOutcome.IsOutage(p.Code)).ToList();
        foreach (var problem in problems.Take(MostProblems))
        {
            yield return ("problem", $"{ProblemWords.Severity(problem)}: {problem.Message} [{problem.Code}]");
            if (ProblemWords.PlanOf(view, problem) is null)
                yield return ("remedy", ProblemWords.Remedy(problem, throughPortal: false));
        }

        foreach (var same in view.Reports.GroupBy(r => r.RevisionNumber).Where(s => s.Any(r => r.RevisionHash != s.First().RevisionHash)))
        {
            yield return ("problem", $"critical: The nodes have different topologies as revision {same.Key}.");
            yield return ("remedy", "Apply the topology that you want.");
        }

        if (problems.Count > MostProblems)
            yield return ("problem", $"and {problems.Count - MostProblems} more");
    }
}
