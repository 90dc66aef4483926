using ClusterPortal.Server.Alerts;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <param name="Recipient">A mail address, or a webhook's full URL.</param>
public sealed record RecipientRequest(string Recipient);

/// <param name="Minutes">How long the silence lasts, from 1 to 10080.</param>
/// <param name="Node">The node to silence. Without it, the whole cluster.</param>
/// <param name="Reason">Shown beside the silence; at most 500 characters.</param>
public sealed record SilenceRequest(int Minutes, string? Node = null, string? Reason = null);

/// <param name="Node">The node whose silence ends. Without it, the silence of the whole cluster.</param>
public sealed record EndSilenceRequest(string? Node = null);

/// <param name="Key">The alert, as its problem's key names it, such as node-lost:lb1. Without it, all open alerts.</param>
/// <param name="Note">Shown beside the alert; at most 500 characters.</param>
public sealed record AcknowledgeRequest(string? Key = null, string? Note = null);

/// <summary>Open alerts, their delivery, test messages, acknowledgements and silences.</summary>
public static class AlertsApi
{
    public static void Map(RouteGroupBuilder api)
    {
        var alerts = api.MapGroup("/clusters/{cluster}/alerts").WithTags("Events");
        alerts.MapGet("/", Get).WithSummary("List open alerts, silences and the latest deliveries").RequireAuthorization(Roles.Viewer);
        alerts.MapPost("/test", Test).WithSummary("Send a test alert to every recipient").RequireAuthorization(Roles.Operator)
            .WithDescription("The messages are queued. Read the alerts again to see whether they were delivered.");
        alerts.MapPost("/test-recipient", TestRecipient).WithSummary("Test a recipient without saving it").RequireAuthorization(Roles.Admin)
            .WithDescription("Sends one message to a mail address or a webhook, and waits up to 30 s. The answer says whether it arrived.")
            .WithMetadata(new BodyExample("""{ "recipient": "ops@example.net" }"""));
        alerts.MapPost("/acknowledge", Acknowledge).WithSummary("Acknowledge open alerts").RequireAuthorization(Roles.Operator)
            .WithDescription("Shows the others who has taken an alert on, until it ends. It changes nothing about what is sent.")
            .WithMetadata(new BodyExample("""{ "key": "node-lost:lvs-master", "note": "replacing the power supply" }"""));
        alerts.MapPost("/silence", Silence).WithSummary("Silence new alerts for a time").RequireAuthorization(Roles.Operator)
            .WithDescription("Replaces the silence of the node, or without one of the cluster. Problems that outlast it are then sent.")
            .WithMetadata(new BodyExample("""{ "minutes": 60, "node": "lvs-master", "reason": "kernel update" }"""));
        alerts.MapPost("/end-silence", EndSilence).WithSummary("End a silence early").RequireAuthorization(Roles.Operator)
            .WithDescription("Ends the silence of the node, or without one of the cluster, if there is any.")
            .WithMetadata(new BodyExample("""{ "node": "lvs-master" }"""));
    }

    private static async Task<Results<Ok<RecipientTest>, ProblemHttpResult>> TestRecipient(
        string cluster, RecipientRequest request, HttpContext http, AlertTest test) =>
        Reply(await test.SendToAsync(http.Actor().Name, cluster, request.Recipient, http.RequestAborted));

    private static async Task<Results<Ok<ClusterAlerts>, ProblemHttpResult>> Acknowledge(
        string cluster, AcknowledgeRequest request, HttpContext http, AcknowledgementService acknowledgements) => Reply(
        await acknowledgements.GiveAsync(http.Actor().Name, cluster, request.Key ?? "", request.Note ?? "", http.RequestAborted));

    private static async Task<Results<Ok<ClusterAlerts>, ProblemHttpResult>> Silence(
        string cluster, SilenceRequest request, HttpContext http, SilenceService silences) => Reply(
        await silences.StartAsync(http.Actor().Name, cluster, request.Node, request.Minutes, request.Reason ?? "", http.RequestAborted));

    private static async Task<Results<Ok<ClusterAlerts>, ProblemHttpResult>> EndSilence(
        string cluster, EndSilenceRequest request, HttpContext http, SilenceService silences) =>
        Reply(await silences.EndAsync(http.Actor().Name, cluster, request.Node, http.RequestAborted));

    private static Results<Ok<T>, ProblemHttpResult> Reply<T>(Answer<T> answer) =>
        answer.Error is { } error ? Problems.Of(error) : TypedResults.Ok(answer.Value);

    private static Results<Ok<ClusterAlerts>, ProblemHttpResult> Get(string cluster, LiveClusters live) =>
        live.Find(cluster) is { } there ? TypedResults.Ok(there.Snapshots.Now.Alerts) : Problems.NoCluster(cluster);

    private static async Task<Results<Accepted<ClusterAlerts>, ProblemHttpResult>> Test(string cluster, HttpContext http, AlertTest test)
    {
        var sent = await test.SendAsync(http.Actor().Name, cluster, http.RequestAborted);
        return sent.Error is { } error ? Problems.Of(error) : TypedResults.Accepted($"/api/v1/clusters/{cluster}/alerts", sent.Value);
    }
}
