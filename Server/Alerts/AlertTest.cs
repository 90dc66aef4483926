using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>Sends a test message the way that real alerts take.</summary>
public sealed class AlertTest(LiveClusters live, DeliveryStore deliveries, AlertStore alerts, AuditLog audit)
{
    public async Task<Answer<ClusterAlerts>> SendAsync(string by, string cluster, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<ClusterAlerts>(cluster);
        var recipients = Recipient.Of(head.Topology).Select(r => (r.Key, r.Shown)).ToList();
        await deliveries.QueueNowAsync(head.Id, recipients, $"Test alert from ClusterPortal, sent by {by}.", cancellationToken);
        await audit.WriteAsync(by, AuditAction.TestAlert, cluster, $"", "ok", cancellationToken);
        return Answers.Ok(await alerts.ReadAsync(head.Id, cancellationToken));
    }
}
