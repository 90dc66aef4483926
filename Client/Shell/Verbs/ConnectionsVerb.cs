using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>The arguments and the output of <c>connections</c>.</summary>
internal static class ConnectionsVerb
{
    private static readonly Argument<string> Service = new("service") { Description = "The virtual service." };

    private static readonly Option<string> Client = new("--client")
    {
        Description = "Only this client, or those in a network such as 198.51.100.0/24.",
        HelpName = "address",
    };

    private static readonly Option<string> RealServer = new("--real-server")
    {
        Description = "Only this real server: its name, node, address or address:port.",
        HelpName = "server",
    };

    private static readonly Option<string> State = new("--state") { Description = "Only this state, such as ESTABLISHED." };

    private static readonly Option<int?> Limit = Flags.Number("--limit", "count", ConnectionFilter.MaxLimit,
        $"How many connections to show, at most {ConnectionFilter.MaxLimit}. Default: {ConnectionFilter.UsualLimit}.");

    public static Command Build() =>
        new(ConnectionList.Verb, "Show which client is on which real server.") { Service, Client, RealServer, State, Limit };

    /// <summary>The note about a cut list goes to standard error, so that a pipe gets only the table and the user still sees it.</summary>
    public static async Task RunAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var document = await ReadAsync(args, reader);
        var list = CliJson.Read<ConnectionList>(document);
        printer.Print(document, () =>
            Table.Of(["PROTOCOL", "CLIENT", "VIRTUAL", "REAL-SERVER", "STATE", "EXPIRES"], list.Connections.Select(Row)));
        if (list.End is ConnectionListEnd.Limit)
            Terminal.Note($"The list was cut at {list.Limit} connections. Use --client, --real-server, --state or --limit.");
        if (list.End is ConnectionListEnd.Time)
        {
            Terminal.Note($"The list may be incomplete: the time limit ended the reading after {list.Examined} entries. "
                + $"\"ipvsadm -Lnc\" on {string.Join(", ", list.Nodes)} reads them all.");
        }
    }

    private static async Task<JsonNode> ReadAsync(ParseResult args, IClusterReader reader)
    {
        var (service, limit) = (args.GetRequiredValue(Service), args.GetValue(Limit) ?? ConnectionFilter.UsualLimit);
        var filter = new ConnectionFilter(args.GetValue(Client), args.GetValue(RealServer), args.GetValue(State), limit);
        try
        {
            return await reader.ConnectionsAsync(service, filter);
        }
        catch (CliException e) when (e.Code == ExitCode.NotFound)
        {
            var names = ((await reader.TopologyAsync())["virtualServices"]?.AsArray() ?? []).Select(one => $"{one?["name"]}").ToList();
            if (names.Contains(service))
                throw;
            throw new CliException(ExitCode.Invalid, $"There is no service \"{service}\". The cluster has: {Draft.Listed(names)}.");
        }
    }

    private static string?[] Row(ConnectionEntry one) =>
        [one.Protocol, one.Client, one.Virtual, one.RealServer, one.State, FormattableString.Invariant($"{one.ExpiresSeconds}s")];
}
