using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>An imported file as lines, or the one reason why it is not read.</summary>
internal sealed class SourceFile(string name, IReadOnlyList<SourceLine> lines, string? mode)
{
    public const int MaxBytes = 8 * 1024 * 1024;

    /// <summary>Five thousand services with ten real servers each take up to 330,000, in keepalived.conf.</summary>
    public const int MaxLines = 400_000;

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
        var bytes = TextDecoding.Narrow(file.Content);
        if (bytes.Span.IndexOf((byte)0) is >= 0 and var at)
        {
            var before = bytes.Span[..at];
            return source.Refuse(outcome, $"The file is not text: it has a NUL byte. If it is an archive, unpack it and import its files.",
                before.Count((byte)'\n') + 1, at - before.LastIndexOf((byte)'\n'));
        }
        var ranges = TextDecoding.Lines(bytes).Take(MaxLines + 1).ToList();
        if (ranges.Count > MaxLines)
        {
            var count = TextDecoding.Lines(bytes).Count();
            return source.Refuse(outcome, $"The file has {count} lines; the limit is {MaxLines}, so it was not read.",
                MaxLines + 1);
        }
        source.Lines = [.. TextDecoding.Decode(bytes, ranges).Select((text, i) => new SourceLine(file.Name, i + 1, text))];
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
}
