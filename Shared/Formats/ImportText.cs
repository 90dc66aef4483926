using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>An import on the command line, the same for <c>clusterportal import</c> and <c>check-config</c>.</summary>
public static class ImportText
{
    private const int DeepestFolder = 8;
    private const int MostPlaces = 5;

    public static bool HasErrors(ImportReport report)
    {
        return report.Topology is null || report.Problems.Any(p => p.Severity == "error");
    }

    /// <summary>The start of a report: the groups, what will behave differently, the other warnings, and the open questions.</summary>
    public static IEnumerable<string> Summary(ImportReport report)
    {
        return [.. Groups(report), .. Findings(report)];
    }

    /// <summary>Only what the text of a report needs. Its questions depend on the names of all files.</summary>
    public static ImportReport Brief(ImportReport report)
    {
        var named = new HashSet<string>(StringComparer.Ordinal);
        var lines = report.Lines.Where(line => line.Outcome is ImportOutcome.Warning or ImportOutcome.Error || named.Add(line.File));
        return report with { Lines = [.. lines] };
    }

    public static IEnumerable<string> Groups(ImportReport report) => report.Topology is { } topology ? GroupOutline.Lines(topology) : [];

    public static IEnumerable<string> Findings(ImportReport report) =>
        [.. Differences(report), .. Section("Other warnings:", OtherWarnings(report)), .. Questions(report)];

    private static IEnumerable<string> Differences(ImportReport report)
    {
        // A failed import has not read everything, so it must not reassure.
        if (report.Differences.Count == 0 && report.Topology is not null)
            return ["What will behave differently: nothing that the import knows of."];
        var differences = report.Differences.Select(difference => WithPlaces(difference.Message, difference.Places));
        return Section("What will behave differently:", differences);
    }

    private static IEnumerable<string> Questions(ImportReport report)
    {
        var open = report.Questions.Where(question => !question.Answered && !IsNamedByFolder(question, report));
        var hasReadNothing = report.Lines.All(line => line is { Outcome: ImportOutcome.Error, Text: "" });
        if (hasReadNothing)
            open = open.Where(question => !question.Key.StartsWith("name.", StringComparison.Ordinal));
        return Section("What the files do not say:", open.Select(WithFlag));
    }

    /// <summary>Reads <c>KEY=VALUE</c> texts; blank ones and comments are skipped, for the lines of a file.</summary>
    /// <exception cref="FormatException">A text has another form. The message does not repeat it, because it may be a secret.</exception>
    public static Dictionary<string, string> Answers(IEnumerable<string> texts)
    {
        var answers = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var text in texts.Where(IsAnswer))
        {
            if (text.Split('=', 2) is not [{ Length: > 0 } key, var value])
                throw new FormatException("An answer has the form KEY=VALUE, such as address.lb2=192.0.2.2.");
            answers[key.Trim()] = value;
        }
        return answers;
    }

    /// <summary>The answers of a file, for <see cref="Answers"/>. Blanks and quotes around a value are no part of it.</summary>
    /// <exception cref="FormatException">An answer is not UTF-8, or may end with a comment.</exception>
    public static string[] AnswerLines(string path, byte[] content)
    {
        var lines = InputText.Lines(InputText.Read(content)).Index().Where(line => IsAnswer(line.Item));
        return [.. lines.Select(line => Unquoted(line.Item, path, line.Index + 1))];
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

    private static string Unquoted(string line, string path, int number)
    {
        if (line.Contains(InputText.Undecodable, StringComparison.Ordinal))
            throw new FormatException(InputText.NotUtf8At(path, number).ToString());
        if (line.Split('=', 2, StringSplitOptions.TrimEntries) is not [var key, var value])
            return line;
        if (value is ['"', .., '"'] or ['\'', .., '\''])
            return $"{key}={value[1..^1]}";
        if (value.Contains(" #", StringComparison.Ordinal) || value.Contains("\t#", StringComparison.Ordinal))
            throw new FormatException($"{path}, line {number}: Move the comment to its own line, or put a value with # in quotes.");
        return $"{key}={value}";
    }

    private static bool IsAnswer(string line) => line.Trim() is not ([] or ['#', ..]);

    private static IEnumerable<string> Section(string heading, IEnumerable<string> entries)
    {
        var lines = entries.Select(entry => "  - " + entry).ToList();
        return lines.Count == 0 ? [] : lines.Prepend(heading);
    }

    private static IEnumerable<string> OtherWarnings(ImportReport report) => report.Lines
        .Where(line => line.Outcome is ImportOutcome.Warning)
        .GroupBy(line => line.Message, line => $"{line.File}:{line.Line}", StringComparer.Ordinal)
        .Where(places => !report.Differences.Any(difference => places.Key.Contains(difference.Message, StringComparison.Ordinal)))
        .Select(places => WithPlaces(places.Key, [.. places.Take(MostPlaces)]));

    private static string WithPlaces(string message, IReadOnlyList<string> places) =>
        places.Count == 0 ? message : $"{message} ({string.Join(", ", places)})";

    private static string WithFlag(ImportQuestion question)
    {
        var value = question.Choices.Count > 0 ? string.Join('|', question.Choices) : question.Kind.ToString().ToUpperInvariant();
        return $"{question.Message} --answer {question.Key}={value}";
    }

    /// <summary>The manual says to put each node's files into a folder with its name. A lone node's folder may have any name.</summary>
    private static bool IsNamedByFolder(ImportQuestion question, ImportReport report)
    {
        if (question.Key != $"name.{question.Suggested}" || report.Topology?.Nodes.Count == 1)
            return false;
        var files = report.Lines.Select(line => line.File).Distinct(StringComparer.Ordinal);
        return files.Any(file => $"/{file}".Contains($"/{question.Suggested}/", StringComparison.Ordinal));
    }

    /// <summary>
    /// Pipes, sockets and devices have no length, and reading them may never end. An empty configuration is kept, to be refused.
    /// </summary>
    private static bool HasContent(string path) =>
        ((FileInfo?)File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path)) is { Exists: true } file
        && (file.Length > 0 || Common.FormatKinds.IsUsualName(Common.FormatKinds.LastPart(path)));
}
