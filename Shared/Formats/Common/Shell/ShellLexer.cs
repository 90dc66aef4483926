using Word = ClusterPortal.Shared.Formats.Common.Shell.ShellSyntax.Word;

namespace ClusterPortal.Shared.Formats.Common.Shell;

/// <summary>Splits a shell script into words and operators.</summary>
/// <param name="shown">What the shell gets of a line, with the line's length.</param>
internal sealed class ShellLexer(IReadOnlyList<SourceLine> lines, Func<SourceLine, string>? shown = null)
{
    private static readonly string[] Operators =
        ["<<<", "<<-", "&>>", ";;", "&&", "||", "<<", ">>", ">&", "<&", "&>", ">|", ";", "&", "|", "<", ">", "(", ")", "\n"];

    private readonly string _text = string.Concat(lines.Select(l => (shown?.Invoke(l) ?? l.Clean) + "\n"));
    private readonly List<Word> _words = [];
    private readonly Queue<Word> _documents = new();
    private int _at;
    private int _line;
    private int _lineStart;

    public List<Word> Read()
    {
        while (_at < _text.Length)
        {
            var (line, column) = Place();
            var rest = _text.AsSpan(_at);
            if (rest is ['\\', '\n', ..] or [' ' or '\t' or '\f' or '\v', ..])
                _at += rest[0] == '\\' ? 2 : 1;
            else if (rest is ['#', ..] or ['/', '/', ' ' or > '\u007F', ..])
                Comment(line, column);
            else if (rest is not ['(', '(', ..]
                && Array.Find(Operators, o => _text.AsSpan(_at).StartsWith(o, StringComparison.Ordinal)) is { } symbol)
                Operator(symbol, line, column);
            else
                Plain(line, column);
        }
        return _words;
    }

    /// <summary>
    /// The position after the quotes, brackets or escape that begin at <paramref name="at"/>; -1 if they are not closed.
    /// </summary>
    public static int Skip(string text, int at, bool inQuotes = false, int depth = 0)
    {
        if (depth > ShellException.Deepest)
            throw ShellException.TooDeep(null);
        var (length, closer) = text.AsSpan(at) switch
        {
            ['\\', _, ..] => (2, '\0'),
            ['\'', ..] when !inQuotes => (1, '\''),
            ['"', ..] => (1, '"'),
            ['`', ..] => (1, '`'),
            ['$', '(', ..] => (2, ')'),
            ['$', '{', ..] => (2, '}'),
            ['$', '[', ..] => (2, ']'),
            ['(', ..] when !inQuotes => (1, ')'),
            _ => (1, '\0'),
        };
        for (at += length; closer != '\0' && at >= 0; at = closer is '\'' or '`' ? at + 1
            : Skip(text, at, closer is '"' or '}', depth + 1))
        {
            if (closer == ')' && at < text.Length && text[at] == '#' && char.IsWhiteSpace(text[at - 1]))
                at = text.IndexOf('\n', at) is >= 0 and var end ? end : text.Length;
            if (at >= text.Length)
                return -1;
            if (text[at] == closer)
                return at + 1;
        }
        return at;
    }

    private (SourceLine Line, int Column) Place()
    {
        while (_at > _lineStart + lines[_line].Clean.Length)
            _lineStart += lines[_line++].Clean.Length + 1;
        return (lines[_line], _at - _lineStart + 1);
    }

    private void Comment(SourceLine line, int column)
    {
        if (_text[_at] == '/')
            line.Warning(column, $"The rest of the line was skipped as a comment. In this file only # begins a comment.");
        line.CommentAt = column;
        _at = _text.IndexOf('\n', _at);
    }

    private void Operator(string symbol, SourceLine line, int column)
    {
        _words.Add(new Word(symbol, line, column, IsOperator: true));
        _at += symbol.Length;
        while (symbol == "\n" && _documents.TryDequeue(out var delimiter))
        {
            while (_at < _text.Length)
            {
                var (next, _) = Place();
                _at += next.Clean.Length + 1;
                if (next.Clean.Trim() == delimiter.Text.Trim('"', '\'', '\\'))
                    break;
                delimiter.Document.Add(next);
            }
        }
    }

    private void Plain(SourceLine line, int column)
    {
        var start = _at;
        while (_at < _text.Length && (!" \t\f\v\n;&|<>()".Contains(_text[_at], StringComparison.Ordinal)
            || (_text[_at] == '(' && (_at == start || _text[_at - 1] == '='))))
        {
            _at = Skip(_text, _at);
            if (_at < 0)
                throw new ShellException(line, $"A quote or a bracket on this line is never closed.");
        }
        var word = new Word(_text[start.._at], line, column);
        // The number of a file descriptor belongs to its redirection.
        if (word.Text is [>= '0' and <= '9'] && _at < _text.Length && _text[_at] is '>' or '<')
            return;
        if (_words is [.., { IsOperator: true, Text: "<<" or "<<-" }])
            _documents.Enqueue(word);
        _words.Add(word);
    }
}
