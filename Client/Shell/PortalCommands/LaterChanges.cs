using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Finds the changes that were saved after a file was exported or last applied, and that applying it would undo.</summary>
internal static class LaterChanges
{
    private const int MostRevisions = 1_000;

    /// <returns>Lines for the user; none if the file undoes nothing that needs consent.</returns>
    public static async Task<IReadOnlyList<string>> UndoneAsync(
        Session session, PortalAnswer current, TopologyFile file, IReadOnlyList<TopologyChange> planned)
    {
        var cluster = Session.PathOf($"{current.Json["name"]}");
        var newest = (long?)current.Json["revision"] ?? 0;
        var bases = Session.BasesOf(current);
        if (bases.Of(file) is not { } basis || basis.Revision >= newest)
            return [];
        try
        {
            if (file.Stamp is { NamesContent: true } content)
                basis = await NewestWithAsync(session, cluster, content, basis);
            var objections = await CompareAsync(session, cluster, basis, newest, planned);
            if (objections is [])
                return [];
            var exported = bases.ExportOf(file) is { } export ? await AsContentAsync(session, cluster, export) : null;
            return StaleFile.NeedingConsent(objections, file, exported, session.Approval.IsStrict);
        }
        catch (CliException e) when (!session.Approval.IsStrict)
        {
            Terminal.Note($"warning: The file may be outdated, and later changes cannot be read. {e.Message}");
            return [];
        }
    }

    /// <summary>The portal cannot tell this of a JSON export, which has no comment.</summary>
    public static async Task<bool> IsUnchangedExportAsync(Session session, PortalAnswer current, TopologyFile file)
    {
        if (Session.BasesOf(current).ExportOf(file) is not { } export)
            return false;
        var content = await AsContentAsync(session, Session.PathOf($"{current.Json["name"]}"), export);
        return content.Fits(ResolvedTopology.WithPlaceholders(file).Json);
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

    /// <summary>The newest revision with this content, if it is later than the known basis; otherwise that basis.</summary>
    private static async Task<ExportStamp> NewestWithAsync(Session session, string cluster, ExportStamp content, ExportStamp known)
    {
        var recent = (await session.Portal.GetAsync($"{cluster}/revisions?limit={UndoneChanges.MostSearched}")).AsArray()
            .Select(revision => ExportStamp.Of((long?)revision?["number"] ?? 0, $"{revision?["hash"]}"));
        foreach (var candidate in recent.TakeWhile(one => one.Revision > known.Revision))
        {
            if (await ContentOfAsync(session, cluster, candidate.Revision) == content)
                return candidate;
        }

        return known;
    }

    /// <summary>A stamp that names a revision of another cluster stays as it is, and so equals no content.</summary>
    private static async Task<ExportStamp> AsContentAsync(Session session, string cluster, ExportStamp export)
    {
        var namesOwnRevision = !export.NamesContent && await StampOfAsync(session, cluster, export.Revision) == export;
        return namesOwnRevision ? await ContentOfAsync(session, cluster, export.Revision) : export;
    }

    private static async Task<ExportStamp> ContentOfAsync(Session session, string cluster, long number) =>
        ExportStamp.OfContent($"{(await session.Portal.GetAsync($"{cluster}/export/json?revision={number}"))[0]?["text"]}");

    private static async Task<IReadOnlyList<string>> CompareAsync(
        Session session, string cluster, ExportStamp basis, long newest, IReadOnlyList<TopologyChange> planned)
    {
        if (basis.Revision >= newest)
            return [];
        if (basis.NamesContent && newest > UndoneChanges.MostSearched)
            return [StaleFile.TooOld];
        if (await StampOfAsync(session, cluster, basis.Revision) != basis)
            return []; // exported from another cluster
        var since = (await session.Portal.GetAsync($"{cluster}/revisions/{newest}/diff?from={basis.Revision}")).AsArray()
            .Select(CliJson.Read<TopologyChange>).ToList();
        var query = PortalRequest.Query(("before", newest + 1), ("limit", Math.Min(newest - basis.Revision, MostRevisions)));
        var revisions = (await session.Portal.GetAsync($"{cluster}/revisions{query}")).AsArray().OfType<JsonNode>()
            .Where(revision => (long?)revision["number"] > basis.Revision).ToList();
        var me = $"{(await session.Portal.GetAsync("me"))["name"]}";
        var undone = UndoneChanges.Of(since, planned, byOthers: revisions.Exists(r => $"{r["by"]}" != me));
        return StaleFile.Objections(basis.Revision, newest, undone,
            revisions.ConvertAll(r => $"{r["number"]} by {r["by"]}{($"{r["why"]}" is [_, ..] why ? ": " + why : "")}"));
    }

    /// <summary>Null: the cluster has no such revision.</summary>
    private static async Task<ExportStamp?> StampOfAsync(Session session, string cluster, long number) =>
        (await session.Portal.GetAsync($"{cluster}/revisions?before={number + 1}&limit=1")).AsArray() is [{ } found]
            && (long?)found["number"] == number ? ExportStamp.Of(number, $"{found["hash"]}") : null;
}
