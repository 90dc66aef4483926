namespace ClusterPortal.Client.Shell.Views;

/// <summary>Shortens a long part of a plan. Every kind of entry stays, so that one removal does not hide among many additions.</summary>
internal static class Summary
{
    private const int MostInFull = 40;
    private const int MostOfAKind = 3;

    public static bool IsNeeded(int count) => count > MostInFull;

    public static IEnumerable<string> Of<T>(
        IReadOnlyList<T> entries, Func<T, string> kindOf, Func<IEnumerable<T>, IEnumerable<string>> print)
    {
        if (!IsNeeded(entries.Count))
            return print(entries);
        return entries.GroupBy(kindOf, StringComparer.Ordinal).SelectMany(alike => alike.Count() <= MostOfAKind
            ? print(alike)
            : print(alike.Take(MostOfAKind - 1)).Append($"... and {alike.Count() - MostOfAKind + 1} more: {alike.Key}"));
    }
}
