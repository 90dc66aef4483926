using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Verbs;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>The alerts that a portal sends.</summary>
internal sealed class PortalAlerts(Session session) : IAlertBackEnd
{
    public async Task<JsonNode> ReadAsync() => await session.Portal.GetAsync(await session.ClusterAsync() + "/alerts");

    public async Task<int> CountRecipientsAsync()
    {
        var own = (await session.Portal.GetAsync(await session.ClusterAsync() + "/topology"))["alerts"];
        return Count(own?["mail"]) + Count(own?["webhooks"]) + Count((await ReadAsync())["defaultRecipients"]);
    }

    public async Task<JsonNode> QueueTestAsync() =>
        await session.Portal.PostAsync(await session.ClusterAsync() + "/alerts/test", new JsonObject());

    public async Task<JsonNode> TestAsync(string recipient) => await session.Portal.PostAsync(
        await session.ClusterAsync() + "/alerts/test-recipient", new JsonObject { ["recipient"] = recipient });

    private static int Count(JsonNode? list) => (list as JsonArray)?.Count ?? 0;
}
