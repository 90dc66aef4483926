using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Alerting;

/// <summary>Describes a stored alert.</summary>
public sealed class ProblemNotices(IAlertWording words)
{
    private const int MostEffects = 10;

    public Notice Firing(string cluster, ClusterAlert alert)
    {
        var id = FormattableString.Invariant(
            $"{cluster}/{ClusterProblem.KeyOf(alert.Kind, alert.Subject, alert.Item)}/{alert.OpenedAt.ToUnixTimeSeconds()}");

        // The problem's message has only the code of a node's warning, and 0.2.0 stored no message.
        var summary = !alert.Data.ContainsKey("warning") && alert.Data.TryGetValue("message", out var message) ? message
            : words.Describe(new(0, cluster, "portal", 0, alert.OpenedAt, EventKind.AlertOpened, EventSeverity.Error, alert.Data));
        var since = DateTimeOffset.Parse(alert.Data["since"], CultureInfo.InvariantCulture);
        return new(id, Notice.Firing, alert.Kind, alert.Severity(), alert.Subject, words.Translate(summary), since)
        {
            Item = alert.Item,
            Root = Translated("root"),
            Cause = Translated("cause"),
            Effects = alert.Data.GetValueOrDefault("effects"),
            Remedy = Translated("remedy"),
            Link = words.Link(cluster),
        };

        string? Translated(string name) => alert.Data.TryGetValue(name, out var text) ? words.Translate(text) : null;
    }

    public Notice Resolved(string cluster, ClusterAlert alert, DateTimeOffset at)
    {
        var withoutHolds = alert.Data.ToDictionary(text => text.Key, text => Holds.RemovedFrom(text.Value), StringComparer.Ordinal);
        var firing = Firing(cluster, alert with { Data = withoutHolds });
        var end = at > firing.StartedAt ? at : firing.StartedAt; // the start may be by another replica's clock
        var downtime = ClientOutcome.IsOutage(alert.Kind) ? (long?)(end - firing.StartedAt).TotalMilliseconds : null;
        return firing with { State = Notice.Resolved, EndedAt = end, DowntimeMs = downtime, Remedy = null };
    }

    /// <summary>The end of an outage gives the downtime that the history has for it, which also counts a probe's gaps.</summary>
    /// <param name="incidents">Those of each group and service.</param>
    public static Notice AsRecorded(Notice end, IEnumerable<Incident> incidents)
    {
        if (end.DowntimeMs is null)
            return end;
        var record = incidents.Where(one => one.StartedAt < end.EndedAt && one.EndedAt > end.StartedAt)
            .Where(one => one.Groups.Concat(one.Services).Contains(end.Subject, StringComparer.Ordinal))
            .MaxBy(one => one.DowntimeMs);
        if (record?.DowntimeMs is null)
            return end;
        return end with
        {
            DowntimeMs = record.DowntimeMs,
            DowntimeMeasured = record.Measured,
            DowntimeBound = record.DowntimeBound,
            DowntimeLowMs = record.DowntimeLowMs,
            DowntimeHighMs = record.DowntimeHighMs,
        };
    }

    /// <summary>An outage stores what is sent with it, because Alertmanager may route it alone and gets it again and again.</summary>
    public IReadOnlyList<ClusterAlert> WithEffects(string cluster, AlertBatch batch)
    {
        var together = batch.Alerts;
        var others = together.Skip(1).Where(alert => !alert.Silenced).ToList();
        if (!batch.Opens || !together[0].Leads() || others.Count == 0)
            return together;
        var effects = string.Join('\n', Alert.Shortened(others.ConvertAll(alert => Firing(cluster, alert).Summary), MostEffects));
        var data = new Dictionary<string, string>(together[0].Data, StringComparer.Ordinal) { ["effects"] = effects };
        return [together[0] with { Data = data }, .. together.Skip(1)];
    }
}
