using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>A list of <c>get</c> that needs only the cluster's status.</summary>
internal sealed record GetVerb(string Name, string Description, Listing Listing, Func<StatusView, JsonArray> Rows)
{
    public const string Topology = "topology";
    public const string Failovers = "failovers";
    public const string Readiness = "readiness";
    public const string Revisions = "revisions";
    public const string Diff = "diff";
    public const int UsualLimit = 50;

    public static readonly Option<int?> RevisionLimit = Limit(1_000);

    public static readonly Argument<long> Revision = new("revision") { Description = "The revision's number." };

    public static IReadOnlyList<GetVerb> OfStatus { get; } =
    [
        new("nodes", "List the nodes and their states.", Listing.Nodes, view => view.Nodes()),
        new("groups", "List the groups, where they run and why.", Listing.Groups, view => view.Groups()),
        new("services", "List the virtual services and how many real servers are up.", Listing.Services, view => view.Services()),
        new("real-servers", "List each service's real servers, and whether they get new connections.",
            new("service", "server", "drained", "check=health", "serving", "name"), view => view.RealServers()),
    ];

    public static IEnumerable<Command> Lists() =>
    [
        .. OfStatus.Select(verb => new Command(verb.Name, verb.Description)),
        new(Topology, "Print the topology, with secrets masked."),
        new(Failovers, "List the last 20 failovers and moves, newest first."),
        new(Readiness, "Show which single failures the cluster would not survive."),
        new(Revisions, "List the revisions, newest first. A node has only its last 20, without times and authors.") { RevisionLimit },
        new(Diff, "Show what a revision changed.") { Revision },
    ];

    public static GetVerb Named(string list) => OfStatus.Single(verb => verb.Name == list);

    public static void PrintDiff(JsonNode changes, Printer printer) =>
        printer.Print(changes, () => new Listing("change", "path=pointer", "before", "after").Lines(changes.AsArray()));

    public static Option<int?> Limit(int most) =>
        Flags.Number("--limit", "count", most, $"How many to show, at most {most}. Default: {UsualLimit}.");

    public void Print(StatusView view, Printer printer)
    {
        var rows = Rows(view);
        printer.Print(rows, () => Listing.Lines(rows));
    }
}
