using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>A list of <c>get</c> that needs only the cluster's status.</summary>
internal sealed record GetVerb(string Name, string Description, Listing Listing, Func<StatusView, JsonArray> Rows)
{
    public static IReadOnlyList<GetVerb> OfStatus { get; } =
    [
        new("nodes", "List the nodes and their states.", Listing.Nodes, view => view.Nodes()),
        new("groups", "List the groups, where they run and why.", Listing.Groups, view => view.Groups()),
        new("services", "List the virtual services and how many real servers are up.", Listing.Services, view => view.Services()),
        new("real-servers", "List each service's real servers, and whether they get new connections.",
            new("service", "server", "drained", "check=health", "serving", "name"), view => view.RealServers()),
    ];

    public static Command Topology() => new("topology", "Print the topology, with secrets masked.");

    public static Command Failovers() => new("failovers", "List the last 20 failovers and moves, newest first.");

    public static Command Readiness() => new("readiness", "Show which single failures the cluster would not survive.");

    public static Command Build(string description, Command[] lists)
    {
        var command = new Command("get", description);
        Array.ForEach(lists, command.Add);
        return command;
    }

    public void Print(StatusView view, Printer printer)
    {
        var rows = Rows(view);
        printer.Print(rows, () => Listing.Lines(rows));
    }
}
