using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status;

/// <summary>The rows of the overview: each cluster's <see cref="ClusterView"/> in short.</summary>
public static class ClusterJudge
{
    /// <summary>In a row, of which a portal may have thousands.</summary>
    private const int MostProblems = 10;

    private static readonly PerSnapshot<ClusterSummary> Summaries = new(Summarize);

    /// <summary>A row of the overview.</summary>
    public static ClusterSummary Summary(ClusterStatus status, DateTimeOffset now) => Summaries.Of(status, now);

    /// <summary>Worst first, then by name. A cluster that has fallen silent leads, because all its nodes may be down.</summary>
    public static IReadOnlyList<ClusterSummary> WorstFirst(IEnumerable<ClusterSummary> clusters) =>
        [.. clusters.OrderBy(c => (!IsSilent(c), Rank(c.Verdict.Grade))).ThenBy(c => c.Cluster.Name, StringComparer.Ordinal)];

    /// <summary>It has agents, and none of them reports.</summary>
    public static bool IsSilent(ClusterSummary cluster) => cluster.Problems.Any(problem => problem.Code == ProblemCode.ClusterSilent);

    /// <summary>Sort key of a grade: what needs attention comes first.</summary>
    public static int Rank(string grade) => grade switch { "bad" => 0, "warn" => 1, "unknown" => 2, _ => 3 };

    public static Verdict Verdict(ClusterStatus status, DateTimeOffset now) => ClusterView.Of(status, now).Verdict;

    /// <summary>Every address that the cluster should keep up: not those that are disabled or unmanaged.</summary>
    public static IEnumerable<(string Address, Group Group)> Addresses(ClusterTopology topology) =>
        EnabledResources.Of(topology).Groups.Where(g => !g.Disabled && g.Unmanaged != true)
            .SelectMany(g => g.Resources.OfType<IpResource>().Select(r => (r.Address, g)));

    public static IReadOnlyList<AddressOwner> Owners(ClusterView view) =>
        [.. Addresses(view.Status.Topology).Select(a => new AddressOwner(a.Address, view.HoldersOf(a.Address).FirstOrDefault()))];

    /// <summary>The VIPs that <see cref="Owners"/> leaves out.</summary>
    public static IReadOnlyList<AddressOwner> IdleAddresses(ClusterView view)
    {
        var topology = view.Status.Topology;
        var declared = topology.Groups.SelectMany(group => group.Resources.OfType<IpResource>()).Select(vip => vip.Address);
        var idle = declared.Except(Addresses(topology).Select(wanted => wanted.Address), StringComparer.Ordinal);
        return [.. idle.Select(address => new AddressOwner(address, view.HoldersOf(address).FirstOrDefault()))];
    }

    /// <summary>The director that the group's own preferences put first; null when none may run it. Constraints are ignored.</summary>
    public static string? Preferred(ClusterTopology topology, Group group)
    {
        var scores = group.Preferences.ToDictionary(p => p.Node, p => p.Score, StringComparer.Ordinal);
        return topology.Nodes
            .Where(n => MayRun(topology, group, n.Name))
            .OrderByDescending(n => scores.GetValueOrDefault(n.Name))
            .ThenByDescending(n => n.Priority)
            .FirstOrDefault()?.Name;
    }

    /// <summary>As far as the topology says.</summary>
    public static bool MayRun(ClusterTopology topology, Group group, string node) =>
        (group.PreferenceOf(node) is { } preference ? preference.Score >= 0 : !group.PreferredOnly) && topology.MayDirect(node)
        && (topology.Quorum.Policy != QuorumPolicy.Witness || topology.Quorum.Witness != node);

    private static ClusterSummary Summarize(ClusterStatus status, DateTimeOffset now)
    {
        var view = ClusterView.Of(status, now);
        return new ClusterSummary(
            status.Cluster,
            view.Verdict,
            status.Nodes.Count,
            status.Nodes.Count(n => view.IsUp(n.Name)),
            status.Nodes.Count(n => n.Connected),
            view.Reports.Count(r => RevisionMatch.IsCurrent(status, r)),
            Owners(view),
            status.Nodes.Max(n => n.ReportedAt),
            status.Failovers is [var newest, ..] ? newest : null)
        {
            IdleAddresses = IdleAddresses(view) is [_, ..] idle ? idle : null,
            OpenAlerts = status.Alerts.Open,
            Readiness = status.Readiness,
            Problems = [.. view.Problems.Take(MostProblems)],
        };
    }
}
