using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The lists of <c>get</c> that both a portal and a node have.</summary>
internal static class GetVerb
{
    public const int UsualLimit = 50;

    public static IEnumerable<ReadingVerb> Lists() =>
    [
        OfStatus("nodes", "List the nodes and their states.", Listing.Nodes, rows => rows.Nodes()),
        OfStatus("groups", "List the groups, where they run and why.", Listing.Groups, rows => rows.Groups()),
        OfStatus("services", "List the virtual services and how many real servers are up.", Listing.Services, rows => rows.Services()),
        OfStatus("real-servers", "List each service's real servers, and whether they get new connections.",
            Listing.RealServers, rows => rows.RealServers()),
        new(new("topology", "Print the topology, with secrets masked."), TopologyAsync),
        new(new("failovers", "List the last 20 failovers and moves, newest first."), FailoversAsync),
        new(new("readiness", "Show which single failures the cluster would not survive."), ReadinessAsync),
        RevisionVerbs.List(),
        RevisionVerbs.Diff(),
        new(VipsVerb.Build(), VipsVerb.RunAsync),
    ];

    public static Option<int?> Limit(int most) =>
        Flags.Number("--limit", "count", most, $"How many to show, at most {most}. Default: {UsualLimit}.");

    public static void Print(KnownRows list, Printer printer, Func<JsonArray, IEnumerable<string>> table)
    {
        printer.Print(list.Rows, () => table(list.Rows));
        foreach (var gap in list.Gaps)
            Terminal.Note(gap);
    }

    private static ReadingVerb OfStatus(string name, string description, Listing listing, Func<StatusRows, JsonArray> select) =>
        new(new(name, description), async (_, reader, printer) =>
        {
            var rows = select(new StatusRows(await reader.ViewAsync()));
            printer.Print(rows, () => listing.Lines(rows));
        });

    private static async Task TopologyAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var topology = await reader.TopologyAsync();
        printer.Print(topology, () => YamlText.Lines(topology));
    }

    private static async Task FailoversAsync(ParseResult args, IClusterReader reader, Printer printer) =>
        Print(await reader.FailoversAsync(), printer, rows => FailoverView.Lines(rows.Select(CliJson.Read<FailoverStory>)));

    private static async Task ReadinessAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var readiness = await reader.ReadinessAsync();
        printer.Print(readiness, () => FailoverView.Lines(CliJson.Read<FailoverReadiness>(readiness)));
    }
}
