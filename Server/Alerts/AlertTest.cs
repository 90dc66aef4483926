using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>Sends test messages, also during a silence.</summary>
public sealed class AlertTest(LiveClusters live, DeliveryStore deliveries, AlertStore alerts, Audience audience, Courier courier,
    IAlertWording words, AuditLog audit, TimeProvider time)
{
    /// <summary>To every saved recipient, through the queue that real alerts take.</summary>
    public async Task<Answer<ClusterAlerts>> SendAsync(string by, string cluster, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<ClusterAlerts>(cluster);
        await deliveries.QueueNowAsync(head.Id, audience.Of(head.Topology), Test(by, cluster), cancellationToken);
        await audit.WriteAsync(by, AuditAction.TestAlert, cluster, $"", "ok", cancellationToken);
        return Answers.Ok(await alerts.ReadAsync(head.Id, cancellationToken));
    }

    /// <summary>One attempt to a recipient that need not be saved. Only admins may choose where the portal connects to.</summary>
    public async Task<Answer<RecipientTest>> SendToAsync(string by, string cluster, string? address, CancellationToken cancellationToken)
    {
        if (live.Find(cluster)?.Head is not { } head)
            return Answers.NoCluster<RecipientTest>(cluster);
        var parsed = Recipient.Parse(address, head.Topology);
        if (parsed.Value is not { } to)
            return new(null, parsed.Error);
        await audit.WriteAsync(by, AuditAction.TestAlert, cluster, $"{to.Shown}", "ok", cancellationToken);
        var notice = Test(by, cluster);
        var alert = Alert.Of(cluster, notice.StartedAt, [notice]);
        try
        {
            await courier.SendAsync(to, alert, cancellationToken);
            return Answers.Ok(new RecipientTest(to.Shown, Delivered: true, Error: null));
        }
        catch (AlertException e)
        {
            return Answers.Ok(new RecipientTest(to.Shown, Delivered: false, e.Reason));
        }
    }

    private Notice Test(string by, string cluster)
    {
        Sentence summary = $"Test alert from ClusterPortal, sent by {by}.";
        var test = Notice.OfTest(cluster, summary: "", time.GetUtcNow()) with { Link = words.Link(cluster) };
        return words.InBothLanguages(own => test with { Summary = own.Say(summary) });
    }
}
