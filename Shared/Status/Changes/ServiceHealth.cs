using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>
/// Whether a director could serve a virtual service, by its checks. A standby runs them too, so it shows a mistake first.
/// </summary>
public static class ServiceHealth
{
    /// <summary>All its checks fail while those of another node pass, so its results say nothing about a new service.</summary>
    public static bool ReachesNoServer(NodeReport report, ClusterView view) => report.Checks.Count > 0
        && report.Checks.All(c => c.State == CheckState.Down) && view.Reports.Any(r => r.Checks.Any(c => c.State == CheckState.Up));

    /// <summary>
    /// The services that this node checks and of which no candidate is up. Dead: all have failed. Else some have no result yet.
    /// </summary>
    /// <param name="altered">Their checks may still be those of the previous revision.</param>
    public static IEnumerable<(string Service, bool IsDead)> Doubtful(
        NodeReport report, IEnumerable<VirtualService> services, IReadOnlyCollection<string> altered)
    {
        var suspects = report.Checks.Where(c => c.State != CheckState.Up).Select(c => c.Service).Concat(altered)
            .ToHashSet(StringComparer.Ordinal);
        var checks = report.Checks.Where(c => suspects.Contains(c.Service)).ToLookup(c => c.Service, StringComparer.Ordinal);
        foreach (var service in services.Where(s => checks.Contains(s.Name)))
        {
            var health = new ServerHealth(checks[service.Name]);
            var states = ServerHealth.Candidates(service).Select(server => health.StateOf(service, server)).ToList();
            if (states.Count > 0 && !states.Contains(CheckState.Up))
                yield return (service.Name, states.TrueForAll(state => state == CheckState.Down));
        }
    }
}
