using System.Globalization;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>The events that a portal has stored for a cluster, and their stream.</summary>
internal sealed class PortalEvents(Session session, string clusterPath)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Oldest first.</summary>
    public Task<JsonArray> ReadAsync(EventFilter filter) => PageAsync(PathOf(filter));

    public async Task FollowAsync(EventFilter filter, Action<JsonNode> take)
    {
        // Ids rise in the order of storing. One of them divides history from stream, so nothing is lost or shown twice.
        var last = (await PageAsync(clusterPath + "/events")).Select(IdOf).DefaultIfEmpty().Max();
        foreach (var past in (await ReadAsync(filter)).Where(e => IdOf(e) <= last))
            take(past!);
        await StreamAsync(PathOf(filter), last, take);
    }

    private static long IdOf(JsonNode? happened) => CliJson.Read<ClusterEvent>(happened).Id;

    private string PathOf(EventFilter filter) => clusterPath + "/events" + PortalRequest.Query(
        ("limit", filter.Limit), ("node", filter.Node), ("kind", filter.Kind), ("severity", filter.Severity),
        ("notBefore", filter.Since?.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)));

    private async Task<JsonArray> PageAsync(string path) =>
        [.. ((await session.Portal.GetAsync(path))["events"]?.AsArray() ?? []).Reverse().Select(e => e?.DeepClone())];

    private async Task StreamAsync(string path, long last, Action<JsonNode> take)
    {
        for (var isDown = false; ; await Task.Delay(RetryInterval, session.Cancel))
        {
            try
            {
                using var response = await session.Portal.OpenStreamAsync(path, $"{last}");
                if (isDown)
                    Terminal.Note("Connected to the portal again.");
                isDown = false;
                var stream = await response.Content.ReadAsStreamAsync(session.Cancel);
                await foreach (var item in SseParser.Create(stream).EnumerateAsync(session.Cancel))
                {
                    var happened = JsonNode.Parse(item.Data);
                    last = IdOf(happened);
                    take(happened!);
                }
            }
            catch (Exception e) when (e is CliException { IsTransient: true } or IOException)
            {
                // Reported below, like a stream that the portal ended.
            }

            if (!isDown)
                Terminal.Note("Lost the connection to the portal. Trying again every second; no events will be missed.");
            isDown = true;
        }
    }
}
