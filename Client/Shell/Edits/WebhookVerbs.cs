using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Edits;

/// <summary><c>add webhook</c> and <c>remove webhook</c>. A URL's path is a secret, so a draft has only its host.</summary>
internal static class WebhookVerbs
{
    public static PartVerb Add()
    {
        var url = PartVerb.Subject("url", "It is stored as a secret.");
        var command = new Command("webhook", "Send alerts to a URL, such as one of Slack. To run a program instead, use "
            + "\"edit --set /alerts/command=[PROGRAM]\".") { url };
        return new(command, (args, draft) =>
        {
            Webhooks(draft).Add((JsonNode)args.GetRequiredValue(url));
            draft.NextSteps.Add("Try it: clusterportal alerts test" + (draft.HasPortal ? $" -c {draft.Document["name"]}" : ""));
        });
    }

    public static PartVerb Remove()
    {
        var subject = PartVerb.OptionalSubject("host", "Of its URL. Default: the only one.");
        var command = new Command("webhook", "Stop sending alerts to a URL.") { subject };
        return new(command, (args, draft) =>
        {
            var all = Webhooks(draft);
            var given = args.GetValue(subject);
            var meant = all.Where(hidden => given is null || IsMeant($"{hidden}", given)).ToList();
            var listed = Draft.Listed(all.Select(hidden => $"{hidden}"));
            if (meant.Count == 0)
                throw Draft.Refusal($"There is no such webhook. The cluster has: {listed}.");
            if (meant.Count > 1 && given is null)
                throw Draft.Mistake($"Name the webhook. The cluster has: {listed}.");
            if (meant.Count > 1)
                throw Draft.Refusal("Webhooks of one host cannot be told apart. List those that stay: edit --set '/alerts/webhooks=[URL]'");
            all.Remove(meant[0]);
        });
    }

    private static JsonArray Webhooks(Draft draft) => draft.Document["alerts"]!["webhooks"]!.AsArray();

    private static bool IsMeant(string hidden, string given)
    {
        if (CheckText.IsUrl(given))
            return hidden == Secrets.HideWebhook(given);
        return Uri.TryCreate(hidden, UriKind.Absolute, out var url) && (url.Host == given || url.Authority == given);
    }
}
