using System.Diagnostics;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>A test alert to the saved recipients. The portal only queues it, so this follows it up to the first attempt.</summary>
/// <param name="Answer">The cluster's alerts after that attempt.</param>
/// <param name="Outcome">For the last line of the output.</param>
internal sealed record TestAlert(JsonNode Answer, string Outcome)
{
    /// <summary>The portal waits 30 s for a mail server.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(35);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    public static async Task<TestAlert> SendAsync(Session session)
    {
        var cluster = await session.ClusterAsync();
        var settings = (await session.Portal.GetAsync(cluster + "/topology"))["alerts"];
        var defaults = (await session.Portal.GetAsync(cluster + "/alerts"))["defaultRecipients"];
        var recipients = Count(settings?["mail"]) + Count(settings?["webhooks"]) + Count(defaults);
        var answer = await session.Portal.PostAsync(cluster + "/alerts/test", new JsonObject());
        if (recipients == 0)
            return new(answer, "No test was sent, because the cluster has no recipient. Add one with: clusterportal add webhook URL");

        var tests = Deliveries(answer).Take(recipients).ToList();
        var waiting = Stopwatch.StartNew();
        while (tests.Exists(IsUntried) && waiting.Elapsed < Patience)
        {
            await Task.Delay(Interval, session.Cancel);
            answer = await session.Portal.GetAsync(cluster + "/alerts");
            var latest = Deliveries(answer).ToDictionary(delivery => delivery.Id);
            tests = tests.ConvertAll(test => latest.GetValueOrDefault(test.Id, test));
        }

        return new(answer, Describe(tests, recipients));
    }

    private static string Describe(List<AlertDelivery> tests, int recipients)
    {
        var missed = tests.Where(test => test.State != "delivered").Select(test => $"{test.Recipient} ({test.Error ?? "still queued"})");
        if (string.Join(", ", missed) is { Length: > 0 } names)
            return $"The test message has NOT reached {names}.";
        if (tests.Count < recipients)
            return $"{tests.Count} of {recipients} recipients accepted the test message. The portal does not list the other deliveries.";
        return "Every recipient accepted the test message.";
    }

    private static bool IsUntried(AlertDelivery delivery) => delivery is { State: "pending", Error: null };

    private static IReadOnlyList<AlertDelivery> Deliveries(JsonNode answer) => CliJson.Read<ClusterAlerts>(answer).Deliveries;

    private static int Count(JsonNode? list) => (list as JsonArray)?.Count ?? 0;
}
