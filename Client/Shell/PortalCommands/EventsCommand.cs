using System.Globalization;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.PortalCommands;

internal static class EventsCommand
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    public static async Task RunAsync(Session session)
    {
        var (args, events) = (session.Args, await session.ClusterAsync() + "/events");
        var filtered = events + PortalRequest.Query(
            ("limit", EventFlags.LimitOf(args)), ("node", args.GetValue(EventFlags.Node)),
            ("kind", args.GetValue(EventFlags.Kind)), ("severity", args.GetValue(EventFlags.Severity)),
            ("notBefore", args.GetValue(SinceFlag.Option)?.UtcDateTime.ToString("O", CultureInfo.InvariantCulture)));
        if (!args.GetValue(EventFlags.Follow))
        {
            var page = await PageAsync(session, filtered);
            session.Printer.Print(page, () => page.Select(Line));
            SinceFlag.NoteIfCut(args, page.Count, EventFlags.LimitOf(args));
            return;
        }

        // Ids rise in the order of storing. One of them divides history from stream, so nothing is lost or shown twice.
        var last = (await PageAsync(session, events)).Select(IdOf).DefaultIfEmpty().Max();
        foreach (var past in (await PageAsync(session, filtered)).Where(e => IdOf(e) <= last))
            session.Printer.PrintNext(past!, () => [Line(past)]);
        await FollowAsync(session, filtered, last);
    }

    private static long IdOf(JsonNode? happened) => CliJson.Read<ClusterEvent>(happened).Id;

    private static async Task<JsonArray> PageAsync(Session session, string path) =>
        [.. ((await session.Portal.GetAsync(path))["events"]?.AsArray() ?? []).Reverse().Select(e => e?.DeepClone())];

    private static string Line(JsonNode? json) => Wording.EventLine(CliJson.Read<ClusterEvent>(json));

    private static async Task FollowAsync(Session session, string path, long last)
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
                    session.Printer.PrintNext(happened!, () => [Line(happened)]);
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
