using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary><c>events</c>.</summary>
internal static class EventsVerb
{
    private const int UsualLimit = 20;

    private static readonly Option<bool> Follow = new("--follow", "-f") { Description = "Keep printing new events." };

    private static readonly Option<int?> Limit =
        Flags.Number("--limit", "count", 1_000, $"How many past events to show, at most 1000. Default: {UsualLimit}.");

    private static readonly Option<string> Node = new("--node") { Description = "Only events of this node.", HelpName = "name" };

    private static readonly Option<string> Kind = new("--kind") { Description = "Only events of this kind, such as group-started." };

    private static readonly Option<string> Severity = new Option<string>("--severity")
    {
        Description = "Only events of at least this severity.",
    }.AcceptOnlyFromAmong("debug", "info", "warning", "error");

    public static Command Build() => new("events", "Show the latest events, oldest first.")
    {
        Flags.ClusterArgument, Follow, SinceFlag.Option, Limit, Node, Kind, Severity,
    };

    public static async Task RunAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var filter = new EventFilter(SinceFlag.Limit(args, args.GetValue(Limit), UsualLimit))
        {
            Node = args.GetValue(Node),
            Kind = args.GetValue(Kind),
            Severity = args.GetValue(Severity),
            Since = args.GetValue(SinceFlag.Option),
        };
        if (args.GetValue(Follow))
        {
            await RefuseUnknownNamesAsync(filter, reader);
            await reader.FollowEventsAsync(filter, happened => printer.PrintNext(happened, () => [Line(happened)]));
            return;
        }

        var events = await reader.EventsAsync(filter);
        if (events.Count == 0)
            await RefuseUnknownNamesAsync(filter, reader);
        printer.Print(events, () => events.Select(Line));
        SinceFlag.NoteIfCut(args, events.Count, filter.Limit);
    }

    private static string Line(JsonNode? happened) => Wording.EventLine(CliJson.Read<ClusterEvent>(happened));

    /// <summary>A name is also known if it has events: that of a probe or a former node, or a kind of a newer release.</summary>
    private static async Task RefuseUnknownNamesAsync(EventFilter filter, IClusterReader reader)
    {
        var kinds = Wording.EventKinds();
        if (filter.Kind is { } kind && !kinds.Contains(kind) && await reader.EventsAsync(new(Limit: 1) { Kind = kind }) is { Count: 0 })
        {
            var advice = Spelling.Meant(kinds, kind)?.ToString() ?? " The manual's page \"Events\" lists them.";
            throw new CliException(ExitCode.Invalid, $"There is no kind of event \"{kind}\".{advice}");
        }

        if (filter.Node is not { } node || await reader.EventsAsync(new(Limit: 1) { Node = node }) is { Count: > 0 })
            return;
        var nodes = ((await reader.TopologyAsync())["nodes"]?.AsArray() ?? []).Select(one => $"{one?["name"]}").ToList();
        if (!nodes.Contains(node))
            throw new CliException(ExitCode.Invalid, $"There is no node \"{node}\". The cluster has: {Draft.Listed(nodes)}.");
    }
}

/// <summary>The events that are wanted. A member that is null lets all pass.</summary>
/// <param name="Limit">How many past ones.</param>
internal sealed record EventFilter(int Limit)
{
    public string? Node { get; init; }

    public string? Kind { get; init; }

    /// <value>The least one.</value>
    public string? Severity { get; init; }

    public DateTimeOffset? Since { get; init; }
}
