namespace ClusterPortal.Shared.Contracts;

/// <summary>Finds the changes that were saved after a file was written, and that applying the file would undo.</summary>
public static class UndoneChanges
{
    /// <summary>How many revisions are searched for the one that an export was made from.</summary>
    public const int MostSearched = 100;

    /// <param name="byOthers">Only then is a third value for a field an overwrite. Otherwise users edit their own change.</param>
    public static IReadOnlyList<TopologyChange> Of(IEnumerable<TopologyChange> since, IReadOnlyList<TopologyChange> planned, bool byOthers)
    {
        var exact = planned.ToLookup(change => change.Pointer, StringComparer.Ordinal);
        var above = planned.SelectMany(change => Parents(change.Pointer)).ToHashSet(StringComparer.Ordinal);
        return [.. since.Where(theirs => exact[theirs.Pointer].Any(mine => byOthers || mine.After == theirs.Before)
            || (byOthers && theirs.Change == "added" && above.Contains(theirs.Pointer))
            || (byOthers && Parents(theirs.Pointer).Any(parent => exact[parent].Any(mine => mine.Change == "removed"))))];
    }

    private static IEnumerable<string> Parents(string pointer) =>
        Enumerable.Range(1, Math.Max(0, pointer.Length - 1)).Where(i => pointer[i] == '/').Select(i => pointer[..i]);
}
