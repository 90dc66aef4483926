using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>The recipients that a portal's alerts do not reach. Without a portal, the node that sends them warns.</summary>
internal static class DeliveryRules
{
    /// <summary>Webhooks of one host look alike, so the newest messages to that host stand for all of them.</summary>
    public static IEnumerable<Finding> Of(ClusterStatus status)
    {
        if (status.Alerts is not { Deliveries.Count: > 0 } alerts)
            return [];
        var own = status.Topology.Alerts;
        var recipients = own.Mail.Concat(own.Webhooks.Select(Secrets.HideWebhook)).Concat(alerts.DefaultRecipients ?? []);
        return from alike in recipients.CountBy(shown => shown, StringComparer.Ordinal)
               let tried = alerts.Deliveries.Where(one => one.Recipient == alike.Key && IsTried(one)).Take(alike.Value)
               from failing in tried.Where(one => one.KeepsFailing()).Take(1)
               select FindingOf(failing);
    }

    private static bool IsTried(AlertDelivery delivery) => delivery.State != AlertDelivery.Pending || delivery.Error is not null;

    private static Finding FindingOf(AlertDelivery failing) =>
        new(NodeWarning.AlertUndelivered, ProblemSeverity.Warning, SubjectKind.Cluster, "",
            $"Alerts do not reach {failing.Recipient + ": " + failing.Error}", WarningDescriptors.Of(NodeWarning.AlertUndelivered).Remedy)
        {
            Item = failing.Recipient,
        };
}
