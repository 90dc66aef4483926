using System.Globalization;
using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>Describes a stored alert. One that a portal before 0.3.0 opened has no message, severity or start in its data.</summary>
internal sealed class ProblemNotices(IAlertWording words)
{
    public Notice Firing(string cluster, ClusterAlert alert)
    {
        var id = FormattableString.Invariant(
            $"{cluster}/{ClusterProblem.KeyOf(alert.Kind, alert.Subject, alert.Item)}/{alert.OpenedAt.ToUnixTimeSeconds()}");
        var severity = alert.Data.GetValueOrDefault("severity", IsOutage(alert) ? Notice.Critical : Notice.Warning);

        // The problem's message has only the code of a node's warning.
        var summary = !alert.Data.ContainsKey("warning") && alert.Data.TryGetValue("message", out var message) ? message
            : words.English(new(0, cluster, "portal", 0, alert.OpenedAt, EventKind.AlertOpened, EventSeverity.Error, alert.Data));
        var since = alert.Data.TryGetValue("since", out var at) ? DateTimeOffset.Parse(at, CultureInfo.InvariantCulture) : alert.OpenedAt;
        return new(id, Notice.Firing, alert.Kind, severity, alert.Subject, summary, since)
        {
            Item = alert.Item,
            Cause = alert.Data.GetValueOrDefault("cause"),
            Remedy = alert.Data.GetValueOrDefault("remedy"),
            Link = words.Link(cluster),
        };
    }

    public Notice Resolved(string cluster, ClusterAlert alert, DateTimeOffset at)
    {
        var firing = Firing(cluster, alert);
        var end = at > firing.StartedAt ? at : firing.StartedAt; // the start may be by another replica's clock
        var downtime = IsOutage(alert) ? (long?)(end - firing.StartedAt).TotalMilliseconds : null;
        return firing with { State = Notice.Resolved, EndedAt = end, DowntimeMs = downtime, Remedy = null };
    }

    private static bool IsOutage(ClusterAlert alert) =>
        alert.Kind is ProblemCode.GroupDown or ProblemCode.GroupBlocked or ProblemCode.AddressNowhere or ProblemCode.ServiceDead
            or ProblemCode.NotServed;
}
