using System.Globalization;
using System.Text.Json.Nodes;

namespace ClusterPortal.Shared.Alerting;

/// <summary>The body of Alertmanager's <c>POST /api/v2/alerts</c>. The labels identify an alert, so its end has the same ones.</summary>
internal static class AlertmanagerBody
{
    /// <summary>The alerts of one request have no order, so a backlog sends only the latest state of each.</summary>
    public static JsonArray Of(Alert alert) => new([.. alert.Notices.Select(notice => Of(alert.Cluster, notice))
        .GroupBy(body => body["labels"]!.ToJsonString(), StringComparer.Ordinal).Select(states => states.Last())]);

    private static JsonObject Of(string cluster, Notice notice)
    {
        var isEvent = notice.State == Notice.Event;
        var body = new JsonObject
        {
            ["labels"] = Texts(("alertname", notice.Kind), ("source", "clusterportal"), ("cluster", cluster), ("subject", notice.Subject),
                ("item", notice.Item), ("severity", notice.Severity), ("event", isEvent ? notice.Id : null)),
            ["annotations"] = Texts(("summary", notice.Summary), ("cause", notice.Cause), ("remedy", notice.Remedy), ("from", notice.From),
                ("to", notice.To), ("effects", notice.Effects),
                ("downtimeMs", notice.DowntimeMs?.ToString(CultureInfo.InvariantCulture))),
        };

        // A portal that listens only on a Unix socket has no URL, and Alertmanager refuses a whole request for an invalid one.
        if (Uri.IsWellFormedUriString(notice.Link, UriKind.Absolute))
            body["generatorURL"] = notice.Link;

        // An event has a node's time. If that were after the end which Alertmanager gives it, it would be refused.
        if (!isEvent)
            body["startsAt"] = notice.StartedAt;
        if (notice.EndedAt is { } end)
            body["endsAt"] = end;
        return body;
    }

    private static JsonObject Texts(params (string Name, string? Value)[] texts) =>
        new(texts.Where(t => !string.IsNullOrEmpty(t.Value)).Select(t => KeyValuePair.Create(t.Name, (JsonNode?)t.Value)));
}
