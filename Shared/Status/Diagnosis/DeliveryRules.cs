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
               let deliveries = alerts.Deliveries.Where(one => one.Recipient == alike.Key).ToList()
               from failing in SinceAllWereReached(deliveries, alike.Value).Where(one => one.KeepsFailing()).Take(1)
               select FindingOf(failing);
    }

    /// <param name="deliveries">Newest first.</param>
    private static IEnumerable<AlertDelivery> SinceAllWereReached(List<AlertDelivery> deliveries, int recipients)
    {
        var last = deliveries.Where(one => one.State == AlertDelivery.Delivered).ElementAtOrDefault(recipients - 1);
        return deliveries.TakeWhile(one => one != last);
    }

    private static Finding FindingOf(AlertDelivery failing) =>
        new(NodeWarning.AlertUndelivered, ProblemSeverity.Warning, SubjectKind.Cluster, "",
            $"Alerts do not reach {failing.Recipient + ": " + failing.Error}", WarningDescriptors.Of(NodeWarning.AlertUndelivered).Remedy)
        {
            Item = failing.Recipient,
        };
}
