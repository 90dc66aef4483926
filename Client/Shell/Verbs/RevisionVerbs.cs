using System.CommandLine;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary><c>get revisions</c> and <c>get diff</c>.</summary>
internal static class RevisionVerbs
{
    public const string NoEarlierRevision = "The cluster has no earlier revision.";

    private static readonly Option<int?> Limit = GetVerb.Limit(1_000);
    private static readonly Argument<long> Revision = new("revision") { Description = "The revision's number." };
    private static readonly Listing WithAuthors = new("revision=number", "at", "by", "changes", "reason=why");
    private static readonly Listing WithoutAuthors = new("revision=number", "changes", "paths");

    public static ReadingVerb List() => new(
        new("revisions", "List the revisions, newest first. A node has only its last 20, without times and authors.") { Limit },
        ListAsync);

    public static ReadingVerb Diff() => new(new("diff", "Show what a revision changed.") { Revision }, DiffAsync);

    /// <summary>Reads something of a revision. If there has never been one with that number, the error names the newest.</summary>
    /// <param name="number">Null: the newest.</param>
    public static async Task<T> ReadAsync<T>(long? number, IClusterReader reader, Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (CliException e) when (e.Code == ExitCode.NotFound && number is not null)
        {
            var newest = (long?)(await reader.RevisionsAsync(limit: 1)).Rows[0]?["number"];
            if (number >= 1 && number <= newest)
                throw;
            throw new CliException(ExitCode.NotFound,
                $"There is no revision {number}. The newest is {newest}; \"get revisions\" lists them.");
        }
    }

    private static async Task ListAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var revisions = await reader.RevisionsAsync(args.GetValue(Limit) ?? GetVerb.UsualLimit);
        var listing = revisions.Rows.Any(row => row?["by"] is not null) ? WithAuthors : WithoutAuthors;
        GetVerb.Print(revisions, printer, listing.Lines);
    }

    private static async Task DiffAsync(ParseResult args, IClusterReader reader, Printer printer)
    {
        var number = args.GetValue(Revision);
        var changes = await ReadAsync(number, reader, () => reader.ChangesAsync(number));
        var nothing = number == 1 ? "Revision 1 created the cluster. \"export --revision 1\" prints it." : "No changes.";
        printer.Print(changes, () => ChangeView.Lines([.. changes.Select(CliJson.Read<TopologyChange>)]).DefaultIfEmpty(nothing));
    }
}
