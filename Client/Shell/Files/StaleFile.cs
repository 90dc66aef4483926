using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Files;

/// <summary>The changes that were saved after a file was exported or last applied, and that applying it would undo.</summary>
internal static class StaleFile
{
    public const string TooOld = "The file is based on none of the recent revisions. It may undo later changes; export again.";

    private const int MostShown = 20;

    /// <summary>An unchanged export is meant to undo the later changes, so <c>--allow</c> only warns of them.</summary>
    /// <param name="exported">The content that the file had when it was exported.</param>
    public static IReadOnlyList<string> UnlessRestore(IReadOnlyList<string> objections, TopologyFile file, ExportStamp exported)
    {
        var written = CanonicalJson.Parse(ResolvedTopology.WithPlaceholders(file).Json).Topology;
        if (written is null || ExportStamp.OfContent(CanonicalJson.WriteIndented(written)) != exported)
            return objections;
        Terminal.Note("warning: The file is an unchanged export of an earlier revision. Applying it undoes later edits.");
        return [];
    }

    /// <param name="revisions">A line for each later revision, if their authors are known.</param>
    /// <returns>Lines for the user; none if the file undoes nothing.</returns>
    public static IReadOnlyList<string> Objections(long basis, long newest, List<TopologyChange> undone, List<string> revisions) =>
        undone.Count == 0 ? [] :
        [
            $"The file is based on revision {basis}, and the cluster is at {newest}. Applying it would undo these later changes:",
            .. Some(undone.ConvertAll(Describe)),
            .. revisions is [] ? [] : Some(revisions).Prepend("The later revisions are:"),
            "To keep them, export the topology again and repeat your edit.",
        ];

    /// <param name="byOthers">Only then is a third value for a field an overwrite. Otherwise users edit their own change.</param>
    public static List<TopologyChange> Undone(List<TopologyChange> since, IReadOnlyList<TopologyChange> planned, bool byOthers)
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
