using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Compares a node's revision with the portal's. After a restore, one number can stand for two documents.</summary>
public static class RevisionMatch
{
    public static bool IsCurrent(ClusterStatus status, NodeReport report) =>
        report.RevisionNumber == status.Cluster.Revision && !IsUnknown(status, report);

    /// <summary>The node holds a later revision than the portal, or another one of the same number.</summary>
    public static bool IsUnknown(ClusterStatus status, NodeReport report)
    {
        return report.RevisionNumber > status.Cluster.Revision
            || (report.RevisionNumber == status.Cluster.Revision
                && status.RevisionHash is { } hash && report.RevisionHash is { Length: > 0 } held && held != hash);
    }
}
