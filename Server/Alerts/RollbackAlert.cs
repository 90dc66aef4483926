using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Alerts;

/// <summary>Tells the recipients that the portal has taken a change back, because its author may have left by then.</summary>
public sealed partial class RollbackAlert(
    LiveClusters live, DeliveryStore deliveries, Audience audience, IAlertWording words, TimeProvider time, ILogger<RollbackAlert> log)
{
    private const string Kind = "rollback";

    /// <param name="page">The page of the cluster that shows the rollback.</param>
    public async Task SendAsync(Guid clusterId, ClusterOperation rollout, string harm, string page = "/operations")
    {
        var now = time.GetUtcNow();
        if (live.Find(clusterId) is not { Head: var head } cluster)
            return;
        if (new Silencing(ClusterView.Of(cluster.Snapshots.Now), now).CoversCluster)
            return;
        var id = $"{head.Name}/{Kind}/{rollout.Id:N}";
        Sentence summary = $"The portal rolled back {rollout.Subject} by {rollout.By}.";
        var notice = words.InBothLanguages(own => new(id, Notice.Event, Kind, Notice.Warning, rollout.Subject, own.Say(summary), now)
        {
            Cause = own.Translate(cluster.Redactor.Clean(harm)),
            Remedy = own.Say($"Correct the change, and apply it again."),
            Link = own.Link(head.Name) + page,
        });
        try
        {
            await deliveries.QueueNowAsync(head.Id, audience.Of(head.Topology), notice, CancellationToken.None);
        }
        catch (Exception e) when (Database.IsAway(e) || e.GetBaseException() is Npgsql.PostgresException)
        {
            NotQueued(log, head.Name, e); // the rollback itself has succeeded, and must not be shown as failed
        }
    }

    [LoggerMessage(LogLevel.Error, "The alert about a rollback in {Cluster} could not be queued")]
    private static partial void NotQueued(ILogger log, string cluster, Exception e);
}
