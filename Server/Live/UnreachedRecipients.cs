using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live;

/// <summary>The recipients that the portal's alerts do not reach. Without a portal, the node that sends them warns.</summary>
internal static class UnreachedRecipients
{
    /// <summary>Webhooks of one host look alike, so the newest messages to that host stand for all of them.</summary>
    public static IEnumerable<UpkeepItem> Of(ClusterTopology topology, ClusterAlerts alerts)
    {
        if (alerts.Deliveries.Count == 0)
            return [];
        var own = topology.Alerts;
        var recipients = own.Mail.Concat(own.Webhooks.Select(Secrets.HideWebhook)).Concat(alerts.DefaultRecipients ?? []);
        return from alike in recipients.CountBy(shown => shown, StringComparer.Ordinal)
               let deliveries = alerts.Deliveries.Where(one => one.Recipient == alike.Key).ToList()
               from failing in SinceAllWereReached(deliveries, alike.Value).Where(one => one.KeepsFailing()).Take(1)
               select new UpkeepItem { Kind = UpkeepItem.Recipient, Name = $"{failing.Recipient}: {failing.Error}" };
    }

    /// <param name="deliveries">Newest first.</param>
    private static IEnumerable<AlertDelivery> SinceAllWereReached(List<AlertDelivery> deliveries, int recipients)
    {
        var last = deliveries.Where(one => one.State == AlertDelivery.Delivered).ElementAtOrDefault(recipients - 1);
        return deliveries.TakeWhile(one => one != last);
    }
}
