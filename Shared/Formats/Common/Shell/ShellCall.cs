namespace ClusterPortal.Shared.Formats.Common.Shell;

/// <summary>A program that a script would run, with its expanded arguments.</summary>
/// <param name="Uncertain">It runs under a condition that only the node can decide.</param>
/// <param name="Missing">The variables without a known value in its words.</param>
internal sealed record ShellCall(SourceLine Line, List<Token> Words, bool Uncertain, IReadOnlyList<string> Missing)
{
    /// <value>The file that its output goes to.</value>
    public string? Output { get; init; }

    /// <value>The text that it reads from a here-document or an echo before it; null: not known.</value>
    public IReadOnlyList<(SourceLine Line, string Text)>? Input { get; init; }

    public string Program => Words[0].Text[(Words[0].Text.LastIndexOf('/') + 1)..];

    public string[] Arguments => [.. Words.Skip(1).Select(w => w.Text)];
}
