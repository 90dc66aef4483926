using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>Puts stored webhook URLs back where a document has their hidden form.</summary>
internal static class WebhookSecrets
{
    /// <summary>Webhooks of one host look alike when hidden, so they are restored only if all of them are still there.</summary>
    public static ClusterTopology Restore(ClusterTopology edited, ClusterTopology? current, List<ValidationProblem> problems)
    {
        var sent = edited.Alerts.Webhooks;
        var restored = sent.ToList();
        var all = (current?.Alerts.Webhooks ?? []).ToHashSet(StringComparer.Ordinal);
        var stored = (current?.Alerts.Webhooks ?? []).Where(url => IsHidden(url) || !restored.Contains(url, StringComparer.Ordinal))
            .ToLookup(Secrets.HideWebhook, StringComparer.Ordinal);
        foreach (var alike in sent.Index().Where(w => IsHidden(w.Item)).GroupBy(w => w.Item, w => w.Index, StringComparer.Ordinal))
        {
            var urls = stored[alike.Key].ToList();
            if (urls.Count != alike.Count())
            {
                problems.Add(ValidationProblem.Of($"/alerts/webhooks/{alike.First()}", "secret-missing",
                    $"{alike.Key} does not identify a stored webhook. Write the full URL of each webhook of this host."));
                continue;
            }

            foreach (var (place, url) in alike.Zip(urls))
                restored[place] = url;
        }

        return edited with { Alerts = edited.Alerts with { Webhooks = restored } };

        // Also with text after the mask, unless the stored URL really has these asterisks.
        bool IsHidden(string url) =>
            url.Contains("/" + TopologyDiff.Blot, StringComparison.Ordinal) && (!all.Contains(url) || url == Secrets.HideWebhook(url));
    }
}
