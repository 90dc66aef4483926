using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>A line of a file with braces (keepalived.conf, corosync.conf), and what stands between the braces after it.</summary>
public sealed class Statement(SourceLine line, IReadOnlyList<Token> words)
{
    public SourceLine Line { get; } = line;

    public IReadOnlyList<Token> Words { get; } = words;

    public List<Statement> Block { get; } = [];

    public string Name => field ??= Words[0].Text;

    /// <value>The first word after the name; empty when there is none.</value>
    public string Value => Words.Count > 1 ? Words[1].Text : "";

    /// <value>Where the value stands, or the name when there is none.</value>
    public int Column => Words[Math.Min(1, Words.Count - 1)].Column;

    public Statement? Find(string name) => Block.Find(s => s.Name == name);

    /// <summary>It and all below it have no place here, for one reason.</summary>
    public void Ignore(Sentence reason)
    {
        Line.Ignored(reason);
        foreach (var statement in Block)
            statement.Ignore(reason);
    }

    /// <summary>Its words are secrets and must not be shown again.</summary>
    public void Hide()
    {
        foreach (var word in Words.Skip(1))
            Line.Secret(word.Column, word.Text.Length);
    }
}

/// <summary>Reads files of statements and blocks. A brace without its other half is an error with its place.</summary>
internal static class Statements
{
    /// <summary>Real files nest four deep; without a bound a file of braces would exhaust the stack.</summary>
    private const int Deepest = 16;

    /// <param name="split">Words of a line, without its comment; braces are words of their own.</param>
    public static List<Statement> Read(SourceFile source, Func<SourceLine, List<Token>> split) => Read(source.Lines, split);

    public static List<Statement> Read(IEnumerable<SourceLine> lines, Func<SourceLine, List<Token>> split)
    {
        var top = new List<Statement>();
        var open = new Stack<(Statement? Statement, Token Brace, SourceLine Line)>();
        foreach (var line in lines)
        {
            var words = new List<Token>();
            Statement? last = null;
            foreach (var word in split(line))
            {
                if (word.Text is not ("{" or "}"))
                {
                    words.Add(word);
                    continue;
                }

                last = Finish(words, line, open, top) ?? last ?? (open.TryPeek(out var around) ? around.Statement?.Block.LastOrDefault() : top.LastOrDefault());
                if (word.Text == "{" && open.Count >= Deepest)
                    line.Error(word.Column, $"Blocks are nested deeper than {Deepest}.");
                else if (word.Text == "{")
                    open.Push((last, word, line));
                else if (open.TryPop(out var opened))
                    Close(line, opened.Line);
                else
                    line.Error(word.Column, $"This }} closes nothing: a {{ is missing above, or this one is extra.");
            }

            Finish(words, line, open, top);
        }

        foreach (var (_, brace, line) in open)
            line.Error(brace.Column, $"This {{ is never closed.");
        return top;
    }

    private static Statement? Finish(List<Token> words, SourceLine line, Stack<(Statement? Statement, Token Brace, SourceLine Line)> open, List<Statement> top)
    {
        if (words.Count == 0)
            return null;
        var statement = new Statement(line, [.. words]);
        words.Clear();
        (open.TryPeek(out var around) && around.Statement is { } parent ? parent.Block : top).Add(statement);
        return statement;
    }

    private static void Close(SourceLine line, SourceLine opened)
    {
        if (line != opened)
            line.Applied($"Closes the block from line {opened.Number}.");
    }
}
