using System.Globalization;
using System.Text.Json.Serialization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Alerting;

/// <summary>
/// The start or end of a problem, or an event such as a failover. Webhooks receive these properties, so they are a public interface:
/// see docs/monitoring.md.
/// </summary>
/// <param name="Id">The same for a problem and its end, and for no other.</param>
public sealed record Notice(string Id, string State, string Kind, string Severity, string Subject, string Summary, DateTimeOffset StartedAt)
{
    public const string Firing = "firing";
    public const string Resolved = "resolved";
    public const string Event = "event";

    public const string Info = "info";
    public const string Warning = "warning";
    public const string Critical = "critical";

    public const string Test = "test";

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Item { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    public string? Cause { get; init; }

    /// <value>Of the first alert of an outage: a line for each problem that was sent with it.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Effects { get; init; }

    public string? Remedy { get; init; }

    public string? From { get; init; }

    public string? To { get; init; }

    public long? DowntimeMs { get; init; }

    /// <value>Whether a probe measured the downtime of a failover, restart or recorded outage; otherwise null.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? DowntimeMeasured { get; init; }

    /// <value>at-most or at-least if the downtime is only this bound; otherwise null.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? DowntimeBound { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? DowntimeLowMs { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? DowntimeHighMs { get; init; }

    /// <value>Null: the cluster has no portal.</value>
    public string? Link { get; init; }

    /// <value>Only in the queue: the problem at the root of <see cref="Cause"/>, with which a message begins.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Root { get; init; }

    /// <value>Only in the queue: the same with its texts in Simplified Chinese. A portal before 0.7.0 queues none.</value>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Notice? Chinese { get; init; }

    /// <summary>It has no link, because a portal adds its own.</summary>
    public static Notice OfTest(string cluster, string summary, DateTimeOffset now) =>
        new($"{cluster}/{Test}/{Guid.NewGuid():N}", Event, Test, Info, "", summary, now);

    public Notice ForWebhook() => this with { Root = null, Chinese = null };

    /// <summary>One line, which the dashboard's phrasebook can translate.</summary>
    public string Headline()
    {
        var at = (EndedAt ?? StartedAt).UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
        var summary = Summary.ReplaceLineEndings(" ");
        return Sentence.Text((State, Severity) switch
        {
            (Resolved, _) => (Sentence)$"[resolved] {summary} ({at} UTC)",
            (_, Critical) => $"[critical] {summary} ({at} UTC)",
            (_, Warning) => $"[warning] {summary} ({at} UTC)",
            _ => $"[info] {summary} ({at} UTC)",
        });
    }
}
