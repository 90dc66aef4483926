using System.Text.Json.Nodes;
using ClusterPortal.Client.Cli.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Cli.Commands;

/// <summary>Finds the changes that were saved after a file was exported or last applied, and that applying it would undo.</summary>
internal static class LaterChanges
{
    private const int MostRevisions = 1_000;

    /// <returns>Lines for the user; none if the file undoes nothing.</returns>
    public static async Task<IReadOnlyList<string>> UndoneAsync(
        Session session, string cluster, ExportStamp basis, long newest, IReadOnlyList<TopologyChange> planned)
    {
        try
        {
            return basis.Revision >= newest || planned.Count == 0 ? [] : await CompareAsync(session, cluster, basis, newest, planned);
        }
        catch (CliException e) when (!session.Approval.IsStrict)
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
        return StaleFile.Objections(basis, newest, StaleFile.Undone(since, planned, byOthers: revisions.Exists(r => $"{r["by"]}" != me)),
            revisions.ConvertAll(r => $"{r["number"]} by {r["by"]}{($"{r["why"]}" is [_, ..] why ? ": " + why : "")}"));
    }

    /// <summary>Null: the cluster has no such revision.</summary>
    private static async Task<ExportStamp?> StampOfAsync(Session session, string cluster, long number) =>
        (await session.Portal.GetAsync($"{cluster}/revisions?before={number + 1}&limit=1")).AsArray() is [{ } found]
            && (long?)found["number"] == number ? ExportStamp.Of(number, $"{found["hash"]}") : null;
}
