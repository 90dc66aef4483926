using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Admission;

/// <summary>Refuses an edited export that would erase a later change. The ETag cannot, because a script reads it just before.</summary>
internal static class OutdatedExport
{
    private const int MostListed = 5;

    /// <param name="draft">What the edit would commit.</param>
    /// <returns>Null: it erases nothing, or the export is of none of the recent revisions.</returns>
    public static async Task<PortalError?> RefusalAsync(
        RevisionStore store, ClusterHead head, TopologyEdit edit, ClusterTopology draft, CancellationToken cancellationToken)
    {
        if (edit.EditedExport is not { } export)
            return null;
        var byOthers = false;
        foreach (var revision in await store.ListAsync(head.Id, before: null, UndoneChanges.MostSearched, cancellationToken))
        {
            if (await store.FindAsync(head.Id, revision.Number, cancellationToken) is not { } old)
                continue;
            if (export == AppliedFile.ContentOf(old.Topology) || export == ExportStamp.Of(revision.Number, revision.Hash))
            {
                var isRestore = AppliedFile.ContentOf(draft) == AppliedFile.ContentOf(old.Topology);
                var since = TopologyDiff.Compute(old.Topology, head.Topology);
                var undone = UndoneChanges.Of(since, TopologyDiff.Compute(head.Topology, draft), byOthers);
                return isRestore || undone.Count == 0 ? null : Refusal(revision.Number, undone);
            }

            byOthers |= revision.By != edit.By.Name;
        }

        return null;
    }

    private static PortalError Refusal(long basis, IReadOnlyList<TopologyChange> undone)
    {
        var fields = string.Join(", ", undone.Take(MostListed).Select(change => change.Pointer));
        return PortalError.Of(Codes.ImpactNotAllowed,
            $"Nothing was changed, because the file was exported from revision {basis} and would undo later changes of {fields}. "
            + $"Export again and repeat your edit, or give allow=stop.");
    }
}
