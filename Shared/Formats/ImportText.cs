using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats;

/// <summary>An import on the command line, the same for <c>clusterportal import</c> and <c>check-config</c>.</summary>
public static class ImportText
{
    private const int DeepestFolder = 8;

    public static bool HasErrors(ImportReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        return report.Topology is null || report.Problems.Any(p => p.Severity == "error");
    }

    /// <summary>The start of a report: what will behave differently, and the open questions.</summary>
    public static IEnumerable<string> Summary(ImportReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        var open = report.Questions.Where(q => !q.Answered).ToList();
        return
        [
            report.Differences.Count == 0 ? "What will behave differently: nothing that the import knows of."
                : "What will behave differently:",
            .. report.Differences.Select(d => $"  - {d.Message}{(d.Places.Count == 0 ? "" : $" ({string.Join(", ", d.Places)})")}"),
            .. open.Count == 0 ? [] : (string[])["What the files do not say:"],
            .. open.Select(q =>
            $"  - {q.Message} --answer "
            + $"{q.Key}={(q.Choices.Count > 0 ? string.Join('|', q.Choices) : q.Kind.ToString().ToUpperInvariant())}"),
        ];
    }

    /// <summary>Reads <c>KEY=VALUE</c> texts; blank ones and comments are skipped, for the lines of a file.</summary>
    /// <exception cref="FormatException">A text has another form. The message does not repeat it, because it may be a secret.</exception>
    public static Dictionary<string, string> Answers(IEnumerable<string> texts)
    {
        var answers = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var text in texts.Select(t => t.TrimEnd('\r')).Where(t => t.Trim() is not ([] or ['#', ..])))
        {
            if (text.Split('=', 2) is not [{ Length: > 0 } key, var value])
                throw new FormatException("An answer has the form KEY=VALUE, such as address.lb2=192.0.2.2.");
            answers[key.Trim()] = value;
        }
        return answers;
    }

    /// <summary>The paths, with folders replaced by the files below them. Stops one file after the limit.</summary>
    public static IReadOnlyList<string> FilesOf(IEnumerable<string> paths)
    {
        var below = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            MaxRecursionDepth = DeepestFolder,
            IgnoreInaccessible = false,
        };
        return
        [
            .. paths.SelectMany(path => Directory.Exists(path)
                ? Directory.EnumerateFiles(path, "*", below).Where(HasContent).Take(ImportLimits.MaxFiles + 1)
                .Order(StringComparer.Ordinal)
                : (IEnumerable<string>)[path]).Distinct(StringComparer.Ordinal).Take(ImportLimits.MaxFiles + 1),
        ];
    }

    /// <summary>
    /// Pipes, sockets and devices have no length, and reading them may never end. An empty configuration is kept, to be refused.
    /// </summary>
    private static bool HasContent(string path) =>
        ((FileInfo?)File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path)) is { Exists: true } file
        && (file.Length > 0 || Common.FormatKinds.IsUsualName(Common.FormatKinds.LastPart(path)));
}
