using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Data;

/// <summary>The revisions that agents run and the database lacks. See <see cref="ClusterRow.UnknownRevisions"/>.</summary>
internal static class UnknownRevisions
{
    /// <summary>Why nothing may be changed: any change would be made to a topology that these nodes do not run.</summary>
    public static PortalError Refusal(IEnumerable<UnknownRevision> unknown)
    {
        var nodes = string.Join(", ", unknown.OrderBy(u => u.Node, StringComparer.Ordinal).Select(u => $"{u.Node} ({u.Number})"));
        return PortalError.Of(Codes.Conflict, $"The portal's database lacks the revisions that these nodes run: {nodes}. "
            + $"A change would undo them. Let one of these agents connect so that the portal can recover its revision, or revoke them.");
    }

    /// <summary>A revoked agent no longer blocks changes. In the caller's transaction.</summary>
    public static async Task ForgetAsync(PortalDb db, Guid clusterId, string node, CancellationToken cancellationToken)
    {
        if (await ClusterRecords.LockAsync(db, clusterId, cancellationToken) is not { UnknownRevisions: not null } row)
            return;
        Set(row, Of(row).Where(u => u.Value.Node != node));
        row.Version++;
        await db.NotifyAsync(Notifications.Cluster, clusterId, cancellationToken);
    }

    public static Dictionary<Guid, UnknownRevision> Of(ClusterRow row) =>
        row.UnknownRevisions is { } json ? StoredJson.Read<Dictionary<Guid, UnknownRevision>>(json) : [];

    public static void Set(ClusterRow row, IEnumerable<KeyValuePair<Guid, UnknownRevision>> unknown) =>
        row.UnknownRevisions = unknown.OrderBy(u => u.Key).ToDictionary() is { Count: > 0 } some ? StoredJson.Write(some) : null;
}
