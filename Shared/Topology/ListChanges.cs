namespace ClusterPortal.Shared.Topology;

internal static class ListChanges
{
    /// <summary>Maps a list, and copies it only if an entry has changed.</summary>
    public static IReadOnlyList<T> Changed<T>(this IReadOnlyList<T> list, Func<T, int, T> change)
        where T : class
    {
        T[]? copy = null;
        for (var i = 0; i < list.Count; i++)
        {
            var entry = change(list[i], i);
            if (!ReferenceEquals(entry, list[i]))
                (copy ??= [.. list])[i] = entry;
        }

        return copy ?? list;
    }
}
