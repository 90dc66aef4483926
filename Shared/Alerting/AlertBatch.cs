using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Alerting;

/// <summary>The alerts that open, or that end, in one message.</summary>
/// <param name="Alerts">The one that leads the message comes first.</param>
public sealed record AlertBatch(IReadOnlyList<ClusterAlert> Alerts, bool Opens)
{
    /// <value>The moves and events that wait go into the same message.</value>
    public bool TakesEvents => Alerts.Any(AlertRank.TakesEvents);

    /// <summary>One for each cause. During an outage, all that changes at once is taken for a part of it.</summary>
    /// <param name="changes">From <see cref="AlertTimers.Look"/>.</param>
    /// <param name="open">The alerts that were open before.</param>
    public static IEnumerable<AlertBatch> Of(IEnumerable<(ClusterAlert Alert, bool Open)> changes, IReadOnlyList<ClusterAlert> open) =>
        from alike in changes.GroupBy(change => change.Open, change => change.Alert)
        let isOutage = alike.Concat(open).Any(AlertRank.Leads)
        from incident in alike.GroupBy(alert => isOutage ? "" : alert.Incident(), StringComparer.Ordinal)
        select new AlertBatch([.. incident], alike.Key);
}
