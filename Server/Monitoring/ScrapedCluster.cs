using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Monitoring;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Monitoring;

/// <summary>One cluster at the moment of a scrape.</summary>
/// <param name="Undelivered">Null: the database did not answer.</param>
public sealed record ScrapedCluster(ClusterStatus Status, DateTimeOffset Now, long Failovers, UndeliveredAlerts? Undelivered)
{
    public ClusterView View { get; } = ClusterView.Of(Status, Now);

    public ClusterSummary Summary { get; } = ClusterJudge.Summary(Status, Now);

    /// <value>An old report is left out: its series would say that a dead node still runs its groups.</value>
    public IReadOnlyList<ReportedNode> Reporting { get; } =
        [.. ClusterView.Of(Status, Now).Reports.Select(report => new ReportedNode(Status.Cluster.Name, report.Node, report))];
}
