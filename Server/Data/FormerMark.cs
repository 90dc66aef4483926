using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Data;

/// <summary>A mark that a revision dropped. Earlier revisions may hold the value unmarked, and must go on hiding it.</summary>
/// <param name="Until">The last revision that had the mark.</param>
public sealed record FormerMark(SecretMark Mark, long Until)
{
    internal static List<FormerMark> Of(ClusterRow row) => row.FormerMarks is { } json ? StoredJson.Read<List<FormerMark>>(json) : [];

    /// <summary>Notes in the row what the next revision drops.</summary>
    internal static void Note(ClusterRow row, ClusterTopology? head, ClusterTopology next)
    {
        if (head is null || SecretMark.In(head).Except(SecretMark.In(next)).ToList() is not { Count: > 0 } dropped)
            return;
        row.FormerMarks = StoredJson.Write(dropped.Select(mark => new FormerMark(mark, row.Head)).UnionBy(Of(row), m => m.Mark).ToList());
    }
}
