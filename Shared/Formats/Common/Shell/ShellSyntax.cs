namespace ClusterPortal.Shared.Formats.Common.Shell;

/// <summary>A construct of a shell script. Words are kept as written, with their quotes.</summary>
internal abstract record ShellSyntax(SourceLine Line)
{
    public sealed record Word(string Text, SourceLine Line, int Column, bool IsOperator = false)
    {
        /// <value>The lines of the here-document that this word ends.</value>
        public List<SourceLine> Document { get; } = [];
    }

    public sealed record Command(SourceLine Line, List<Word> Words, List<(string Operator, Word Target)> Redirections) : ShellSyntax(Line);

    public sealed record Sequence(SourceLine Line, List<ShellSyntax> Items) : ShellSyntax(Line);

    /// <summary>Commands joined by &amp;&amp; and ||.</summary>
    public sealed record Chain(SourceLine Line, ShellSyntax First, List<(bool OnSuccess, ShellSyntax Next)> Rest) : ShellSyntax(Line);

    public sealed record Pipeline(SourceLine Line, List<ShellSyntax> Stages, bool Negated) : ShellSyntax(Line);

    public sealed record Branch(SourceLine Line, ShellSyntax Condition, ShellSyntax Then, ShellSyntax? Else) : ShellSyntax(Line);

    public sealed record ForEach(SourceLine Line, string Variable, List<Word> Values, ShellSyntax Body) : ShellSyntax(Line);

    public sealed record Loop(SourceLine Line, ShellSyntax Condition, bool Until, ShellSyntax Body, ShellSyntax? Step = null)
        : ShellSyntax(Line);

    public sealed record Choice(SourceLine Line, Word Subject, List<(List<Word> Patterns, ShellSyntax Body)> Arms) : ShellSyntax(Line);

    public sealed record Function(SourceLine Line, string Name, ShellSyntax Body) : ShellSyntax(Line);

    public sealed record Arithmetic(SourceLine Line, string Expression) : ShellSyntax(Line);
}
