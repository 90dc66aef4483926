using System.Text.Json.Nodes;
using ClusterPortal.Client.Cli.Errors;
using ClusterPortal.Client.Cli.Output;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>Finds the changes that were saved after a file was exported or last applied, and that applying it would undo.</summary>
internal static class LaterChanges
{
    private const int MostRevisions = 1_000;
    private const int MostShown = 20;

    /// <returns>Lines for the user; none if the file undoes nothing.</returns>
    public static async Task<IReadOnlyList<string>> UndoneAsync(
        Session session, string cluster, ExportStamp basis, long newest, IReadOnlyList<TopologyChange> planned)
    {
        try
        {
            return basis.Revision >= newest || planned.Count == 0 ? [] : await CompareAsync(session, cluster, basis, newest, planned);
        }
        catch (CliException e) when (!Consent.IsStrict(session))
        {
            Terminal.Note($"warning: The file is based on revision {basis.Revision}, and later changes cannot be read. {e.Message}");
            return [];
        }
    }

    /// <summary>For a command whose own result must not depend on this request.</summary>
    public static async Task<ExportStamp?> TryStampOfAsync(Session session, string cluster, long number)
    {
        try
        {
            return await StampOfAsync(session, cluster, number);
        }
        catch (CliException)
        {
            return null;
        }
    }

    private static async Task<IReadOnlyList<string>> CompareAsync(
        Session session, string cluster, ExportStamp basis, long newest, IReadOnlyList<TopologyChange> planned)
    {
        if (await StampOfAsync(session, cluster, basis.Revision) != basis)
            return []; // exported from another cluster
        var since = (await session.Portal.GetAsync($"{cluster}/revisions/{newest}/diff?from={basis.Revision}")).AsArray()
            .Select(CliJson.Read<TopologyChange>).ToList();
        var query = PortalRequest.Query(("before", newest + 1), ("limit", Math.Min(newest - basis.Revision, MostRevisions)));
        var revisions = (await session.Portal.GetAsync($"{cluster}/revisions{query}")).AsArray().OfType<JsonNode>()
            .Where(revision => (long?)revision["number"] > basis.Revision).ToList();
        var me = $"{(await session.Portal.GetAsync("me"))["name"]}";
        var undone = Undone(since, planned, byOthers: revisions.Exists(revision => $"{revision["by"]}" != me));
        return undone.Count == 0 ? [] :
        [
            $"The file is based on revision {basis.Revision}, and the cluster is at {newest}. Applying it would undo these later changes:",
            .. Some(undone.ConvertAll(Describe)),
            "The later revisions are:",
            .. Some(revisions.ConvertAll(r => $"{r["number"]} by {r["by"]}{($"{r["why"]}" is [_, ..] why ? ": " + why : "")}")),
            "To keep them, export the topology again and repeat your edit.",
        ];
    }

    /// <summary>Null: the cluster has no such revision.</summary>
    private static async Task<ExportStamp?> StampOfAsync(Session session, string cluster, long number) =>
        (await session.Portal.GetAsync($"{cluster}/revisions?before={number + 1}&limit=1")).AsArray() is [{ } found]
            && (long?)found["number"] == number ? ExportStamp.Of(number, $"{found["hash"]}") : null;

    /// <param name="byOthers">Only then is a third value for a field an overwrite. Otherwise users edit their own change.</param>
    private static List<TopologyChange> Undone(List<TopologyChange> since, IReadOnlyList<TopologyChange> planned, bool byOthers)
    {
        var exact = planned.ToLookup(change => change.Pointer, StringComparer.Ordinal);
        var above = planned.SelectMany(change => Parents(change.Pointer)).ToHashSet(StringComparer.Ordinal);
        return since.FindAll(theirs => exact[theirs.Pointer].Any(mine => byOthers || mine.After == theirs.Before)
            || (byOthers && theirs.Change == "added" && above.Contains(theirs.Pointer))
            || (byOthers && Parents(theirs.Pointer).Any(parent => exact[parent].Any(mine => mine.Change == "removed"))));
    }

    private static IEnumerable<string> Parents(string pointer) =>
        Enumerable.Range(1, Math.Max(0, pointer.Length - 1)).Where(i => pointer[i] == '/').Select(i => pointer[..i]);

    private static string Describe(TopologyChange change) =>
        change.Change == "changed" ? $"changed {change.Pointer}: {change.Before} -> {change.After}" : $"{change.Change} {change.Pointer}";

    private static IEnumerable<string> Some(List<string> lines) =>
        lines.Take(MostShown + 1).Select((line, i) => "  " + (i < MostShown ? line : $"and {lines.Count - i} more"));
}
