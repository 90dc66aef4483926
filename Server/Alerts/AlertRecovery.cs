using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Alerts;

/// <summary>
/// Whether an open alert, whose fault a snapshot no longer shows, may be called resolved. A fault also drops out of sight when things
/// get worse, such as a dead path whose peer dies, so the reports have to show the recovery.
/// </summary>
public static class AlertRecovery
{
    public static bool IsShown(ClusterAlert alert, ClusterStatus status, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(alert);
        ArgumentNullException.ThrowIfNull(status);
        if (alert.Kind == AlertConditions.RevisionUnknown || !status.Nodes.Any(n => n.Enrolled))
            return true;
        var fresh = status.Nodes.Where(n => Freshness.IsFresh(n, now)).Select(n => n.Report!).ToList();
        if (fresh.Count == 0)
            return false;
        if (fresh.TrueForAll(r => r.CutOver is { Observing: true }))
            return true; // handed back to the predecessor

        var subject = alert.Subject;
        var plan = fresh.Where(r => r.Membership.Quorate).SelectMany(r => r.Placement).FirstOrDefault(p => p.Group == subject);
        var runs = fresh.Exists(r => r.Groups.Any(g => g.Group == subject && g.State == GroupState.Started));
        return alert.Kind switch
        {
            "group-down" or "group-blocked" or "no-standby" when AlertConditions.Watched(status).All(g => g.Name != subject) => true,
            "group-down" => runs,
            "group-blocked" => runs || plan is not null,
            "no-standby" => plan is not null && HasStandbyOrWantsNone(plan),
            Coordination.Missing => fresh.Exists(r => r.Membership is { Quorate: true, Coordinator: not null }),
            "node-lost" => !status.Nodes.Any(n => n.Enrolled && n.Name == subject)
                || fresh.Exists(r => r.Membership.Quorate && r.Membership.Partition.Contains(subject, StringComparer.Ordinal)),
            "path-down" => status.Topology.Paths.All(p => p.Name != subject) || PathWorks(alert, status, fresh),
            var kind when NodeFaults.IsFault(kind) =>
                !status.Nodes.Any(n => n.Enrolled && n.Name == subject) || fresh.Exists(r => r.Node == subject),
            _ => true,
        };
    }

    private static bool HasStandbyOrWantsNone(PlacementReport plan) =>
        plan.Candidates.Count(c => c.Verdict != "ruled-out") > 1
        || (plan.Candidates.Count > 0 && !plan.Candidates.Any(c => AlertConditions.IsUnfit(c) || c.Reason is "not-member" or "retry"));

    /// <summary>Every node that complained hears a peer on it again.</summary>
    private static bool PathWorks(ClusterAlert alert, ClusterStatus status, List<NodeReport> fresh) => status.Nodes.Count == 1
        || alert.Data.GetValueOrDefault("nodes", "").Split(", ").Where(node => status.Nodes.Any(n => n.Enrolled && n.Name == node))
            .All(node => fresh.Where(r => r.Node == node).SelectMany(r => r.Peers).SelectMany(p => p.Paths)
                .Any(p => p.Path == alert.Subject && p.State == PathState.Up));
}
