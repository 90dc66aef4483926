using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.Files;

/// <summary>The changes that were saved after a file was exported or last applied, and that applying it would undo.</summary>
internal static class StaleFile
{
    public const string TooOld = "The file is based on none of the recent revisions. It may undo later changes; export again.";

    private const int MostShown = 20;
    private const string Advice = "To keep them, export the topology again and repeat your edit.";

    /// <summary>
    /// Returns the objections that need consent, and prints the others as a warning. An unchanged export is meant to undo the later
    /// changes. So is a file that is no export, and a basis that is too old proves nothing: only a limit by --allow refuses those two.
    /// </summary>
    /// <param name="exported">The content that the file had when it was exported; null: it is no export.</param>
    public static IReadOnlyList<string> NeedingConsent(
        IReadOnlyList<string> objections, TopologyFile file, ExportStamp? exported, bool isStrict)
    {
        var isRestore = exported is not null && ContentOf(file) == exported;
        var isEditedExport = exported is not null && objections is not [TooOld];
        if (!isRestore && (isEditedExport || isStrict))
            return objections;
        if (isRestore)
            Terminal.Note("warning: The file is an unchanged export of an earlier revision. Applying it undoes later edits.");
        foreach (var (i, line) in objections.Where(line => line != Advice).Index())
            Terminal.Note(i == 0 && !isRestore ? "warning: " + line : line);
        return [];
    }

    /// <param name="revisions">A line for each later revision, if their authors are known.</param>
    /// <returns>Lines for the user; none if the file undoes nothing.</returns>
    public static IReadOnlyList<string> Objections(
        long basis, long newest, IReadOnlyList<TopologyChange> undone, List<string> revisions) =>
        undone.Count == 0 ? [] :
        [
            $"The file is based on revision {basis}, and the cluster is at {newest}. Applying it would undo these later changes:",
            .. Some([.. undone.Select(Describe)]),
            .. revisions is [] ? [] : Some(revisions).Prepend("The later revisions are:"),
            Advice,
        ];

    private static ExportStamp? ContentOf(TopologyFile file)
    {
        var written = CanonicalJson.Parse(ResolvedTopology.WithPlaceholders(file).Json).Topology;
        return written is null ? null : ExportStamp.OfContent(CanonicalJson.WriteIndented(written));
    }

    private static string Describe(TopologyChange change) =>
        change.Change == "changed" ? $"changed {change.Pointer}: {change.Before} -> {change.After}" : $"{change.Change} {change.Pointer}";

    private static IEnumerable<string> Some(List<string> lines) =>
        lines.Take(MostShown + 1).Select((line, i) => "  " + (i < MostShown ? line : $"and {lines.Count - i} more"));
}
