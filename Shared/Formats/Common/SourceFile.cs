using System.Text.RegularExpressions;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>An imported file as lines, or the one reason why it is not read.</summary>
internal sealed partial class SourceFile(string name, IReadOnlyList<SourceLine> lines, string? mode)
{
    public const int MaxBytes = 8 * 1024 * 1024;

    /// <summary>Five thousand services with ten real servers each take up to 330,000, in keepalived.conf.</summary>
    public const int MaxLines = 400_000;

    /// <summary>Shown for bytes that are not UTF-8. Pasted text has it where another program could not read them.</summary>
    public const char Replacement = '\uFFFD';

    /// <value>As the user gave it; for a part of pasted text, the name in its heading.</value>
    public string Name { get; } = name;

    public FormatKind Kind { get; set; } = FormatKind.Unknown;

    public IReadOnlyList<SourceLine> Lines { get; private set; } = lines;

    public string? Mode { get; } = mode;

    public string[] Path { get; } = Includes.Segments(name) is { Length: > 0 } path ? path : [""];

    public string Text => string.Join('\n', Lines.Select(l => l.Text));

    /// <value>The lines that are neither blank nor comments, without indentation.</value>
    public IEnumerable<string> Statements => Lines.Select(l => l.Clean.Trim())
        .Where(t => t.Length > 0 && t[0] is not ('#' or '!') && !t.StartsWith("//", StringComparison.Ordinal));

    /// <value>Another file has an include line that matches this one.</value>
    public bool IsIncluded { get; set; }

    /// <value>A reader has followed such a line.</value>
    public bool WasIncluded { get; set; }

    /// <value>It looks like a node's main file rather than a fragment.</value>
    public bool IsMain { get; set; }

    /// <value>The group of haresources that runs this file.</value>
    public string? Group { get; set; }

    /// <value>No reader sees it, and its one line says why.</value>
    public bool IsRefused { get; private set; }

    /// <param name="outcome">What it means for the import if the file is too large or not text.</param>
    public static SourceFile Read(ImportFile file, ImportOutcome outcome)
    {
        var source = new SourceFile(file.Name, [new SourceLine(file.Name, 1, "")], file.Mode);
        if (file.Content.Length > MaxBytes)
            return source.Refuse(outcome,
                $"The file has {file.Content.Length} bytes; the limit is {MaxBytes}, so it was not read. "
                + $"Import the configuration itself, not an archive or a log.");
        var text = InputText.WithUnixLineEnds(InputText.Read(file.Content));
        if (text.IndexOf('\0', StringComparison.Ordinal) is >= 0 and var at)
        {
            var before = text.AsSpan(0, at);
            return source.Refuse(outcome, $"The file is not text: it has a NUL byte. If it is an archive, unpack it and import its files. "
                + $"If it is UTF-16, convert it to UTF-8 with iconv.", before.Count('\n') + 1, at - before.LastIndexOf('\n'));
        }
        if (text.EndsWith('\n'))
            text = text[..^1];
        var count = text.AsSpan().Count('\n') + 1;
        if (count > MaxLines)
            return source.Refuse(outcome, $"The file has {count} lines; the limit is {MaxLines}, so it was not read.", MaxLines + 1);
        source.Lines = [.. text.Split('\n').Select((line, i) => new SourceLine(file.Name, i + 1, Shown(line)))];
        return source;
    }

    /// <summary>Replaces its lines by one without text, so that nothing of a file that was not understood is shown.</summary>
    public SourceFile Refuse(ImportOutcome outcome, Sentence message, int? number = null, int column = 1)
    {
        var line = new SourceLine(Lines[0].File, number ?? Lines[0].Number, "");
        line.Say(outcome, message, column);
        (Lines, IsRefused) = ([line], true);
        return this;
    }

    private static string Shown(string line)
    {
        line = Invisible().Replace(line, "");
        if (line.Contains(InputText.Undecodable, StringComparison.Ordinal))
            line = SecondByte().Replace(line, Replacement.ToString());
        return line.Replace(InputText.Undecodable, Replacement);
    }

    /// <summary>A recorded session has colours. Text from a web page, or from several files, has characters without width.</summary>
    [GeneratedRegex(@"\e\[[0-9;]{0,32}m|\e\(B|[\u200B\uFEFF]", RegexOptions.None, 60_000)]
    private static partial Regex Invisible();

    /// <summary>The second byte of a GBK character can look like syntax, such as a backslash that continues a comment.</summary>
    [GeneratedRegex(@"(?<=[^\x00-\x7F])[\[\\\]`{|}]", RegexOptions.None, 60_000)]
    private static partial Regex SecondByte();
}
