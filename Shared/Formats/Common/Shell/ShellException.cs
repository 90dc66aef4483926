using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats.Common.Shell;

/// <summary>Ends the reading of a script that is malformed or exceeds a limit.</summary>
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1032", Justification = "It always has a line and a sentence.")]
[System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1064", Justification = "It never leaves the script reader.")]
internal sealed class ShellException(SourceLine? line, Sentence said) : Exception(said.ToString())
{
    public const int Deepest = 32;

    /// <value>Null: the line that was being read.</value>
    public SourceLine? Line { get; } = line;

    public Sentence Said { get; } = said;

    public static ShellException TooDeep(SourceLine? line) => new(line, $"The script nests or calls deeper than {Deepest} levels.");
}
