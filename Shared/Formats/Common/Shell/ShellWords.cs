using System.Text;
using static ClusterPortal.Shared.Formats.Common.Shell.ShellVariables;

namespace ClusterPortal.Shared.Formats.Common.Shell;

/// <summary>Expands words as the shell does: braces, variables, arithmetic and splitting. A program's output is unknown.</summary>
internal sealed class ShellWords(ShellVariables variables)
{
    /// <summary>Marks where a word is split.</summary>
    private const char Break = '\uFFFE';

    private const int LongestPattern = 256;

    private int _depth;

    public List<string> Fields(string word) =>
    [
        .. Braces(word).SelectMany(w => Expand(w, quoted: false, split: true) is var text && text.Length == 0
        && w.AsSpan().ContainsAny('"', '\'') && !w.Contains('@', StringComparison.Ordinal)
            ? [""] : text.Split(Break, StringSplitOptions.RemoveEmptyEntries)),
    ];

    /// <summary>The words of a text such as the inside of an array or of a command substitution.</summary>
    public List<string> FieldsOfAll(string text) =>
        [.. Parts(text).Where(w => !w.IsOperator).SelectMany(w => Fields(w.Text))];

    public string Value(string word) => Expand(word, quoted: false, split: false).Replace(Break, ' ');

    /// <summary>A line of a here-document, in which quotes are text.</summary>
    public string Document(string line) => Expand(line, quoted: true, split: false).Replace(Break, ' ');

    private static List<ShellSyntax.Word> Parts(string text)
    {
        try
        {
            return new ShellLexer([.. text.Split('\n').Select(l => new SourceLine("", 1, l))]).Read();
        }
        catch (ShellException e)
        {
            throw new ShellException(null, e.Said);
        }
    }

    private string Expand(string word, bool quoted, bool split)
    {
        if (++_depth > ShellException.Deepest)
            throw ShellException.TooDeep(null);
        var text = new StringBuilder();
        for (int at = 0, end; at < word.Length; at = end)
        {
            end = word[at] == '(' || (quoted && word[at] == '"') ? at + 1
                : ShellLexer.Skip(word, at, quoted) is > 0 and var closed ? closed : at + 1;
            if (word[at] == '$' && end == at + 1 && end < word.Length)
                end += char.IsAsciiDigit(word[end]) || word[end] is '@' or '*' or '#' or '?' or '$' or '!'
                    ? 1 : NameLength(word.AsSpan(end));
            var piece = word[at..end];
            var value = piece switch
            {
                "\\\n" => "",
                ['\\', var c] => quoted && c is not ('$' or '"' or '\\' or '`') ? piece : c.ToString(),
                ['\'', .. var inner, '\''] => inner,
                ['"', .. var inner, '"'] => Expand(inner, quoted: true, split: false),
                ['$' or '`', _, ..] =>
                    split ? string.Concat(Substitute(piece).Select(c => char.IsWhiteSpace(c) ? Break : c)) : Substitute(piece),
                _ => piece,
            };
            variables.Spend(0, value.Length + 1);
            text.Append(value);
        }
        _depth--;
        return text.ToString();
    }

    private static int NameLength(ReadOnlySpan<char> text)
    {
        var length = 0;
        while (length < text.Length && (char.IsAsciiLetterOrDigit(text[length]) || text[length] == '_'))
            length++;
        return length;
    }

    private string Substitute(string piece) => piece switch
    {
        ['$', '(', '(', .. var inner, ')', ')'] => ShellArithmetic.Text(ShellArithmetic.Evaluate(Value(inner), variables)),
        ['$', '[', .. var inner, ']'] => ShellArithmetic.Text(ShellArithmetic.Evaluate(Value(inner), variables)),
        ['$', '(', .. var inner, ')'] => Output(inner),
        ['`', .. var inner, '`'] => Output(inner),
        ['$', '{', .. var inner, '}'] => Parameter(inner),
        _ => Parameter(piece[1..]),
    };

    /// <summary>The output of the few commands whose output follows from their arguments.</summary>
    private string Output(string command)
    {
        if (Parts(command).Exists(w => w is { IsOperator: true, Text: not "\n" }))
            return Unknown;
        var words = FieldsOfAll(command);
        var numbers = words.Skip(1).Select(ShellArithmetic.Number).ToArray();
        return (words.Count > 0 ? words[0][(words[0].LastIndexOf('/') + 1)..] : "", numbers) switch
        {
            ("echo", _) => string.Join(' ', words.Skip(1)),
            ("which" or "command" or "type", [_, ..]) => words[^1],
            ("expr", _) => ShellArithmetic.Text(ShellArithmetic.Evaluate(string.Concat(words.Skip(1)), variables)),
            ("id", _) when words is [_, "-u"] => "0",
            ("seq", [{ } last]) => string.Join(' ', Count(1, 1, last)),
            ("seq", [{ } first, { } last]) => string.Join(' ', Count(first, 1, last)),
            ("seq", [{ } first, { } step and not 0, { } last]) => string.Join(' ', Count(first, step, last)),
            _ => Unknown,
        };
    }

    private IEnumerable<string> Count(long first, long step, long last)
    {
        for (var i = first; step > 0 ? i <= last : i >= last; i += step)
        {
            variables.Spend(1);
            yield return ShellArithmetic.Text(i);
        }
    }

    private string Parameter(string text)
    {
        var prefix = text is ['#' or '!', _, ..] ? text[0] : ' ';
        text = prefix == ' ' ? text : text[1..];
        var length = Math.Min(text.Length, Math.Max(1, NameLength(text)));
        var (name, rest, index) = (text[..length], text[length..], (string?)null);
        if (rest.StartsWith('[') && rest.IndexOf(']', StringComparison.Ordinal) is > 0 and var end)
            (index, rest) = (rest[1..end], rest[(end + 1)..]);
        if ((index ?? name) is "@" or "*")
        {
            var all = variables.All(name);
            variables.Spend(0, all.Sum(v => v.Length + 1));
            return rest.Length > 0 || (prefix != ' ' && all.Any(IsUnknown)) ? Unknown : prefix switch
            {
                '#' => ShellArithmetic.Text(all.Count),
                '!' => string.Join(Break, Count(0, 1, all.Count - 1)),
                _ => string.Join((index ?? name) == "@" ? Break : ' ', all),
            };
        }
        if ((index is null ? 0 : ShellArithmetic.Evaluate(Value(index), variables)) is not (>= 0 and < int.MaxValue and var at))
            return Unknown;
        var value = variables.Get(name, at) ?? "";
        return IsUnknown(value) ? value : prefix switch
        {
            '#' => ShellArithmetic.Text(value.Length),
            '!' => variables.Get(value) ?? "",
            _ => Modified(name, value, rest),
        };
    }

    private string Modified(string name, string value, string rest)
    {
        switch (rest is [':', '-' or '=' or '+' or '?', ..] ? rest[1..] : rest)
        {
            case "" or ['?', ..]:
                return value;
            case ['+', .. var other]:
                return value.Length > 0 ? Value(other) : "";
            case ['-' or '=', .. var other] change when value.Length == 0:
                variables.Missing.Remove(name);
                value = Value(other);
                if (change[0] == '=')
                    variables.Set(name, value);
                return value;
            case ['-' or '=', ..]:
                return value;
            case ['#' or '%', ..] when value.Length <= LongestPattern && rest.Length <= LongestPattern:
                return Trimmed(value, rest);
            case ['/', '/', ..] when rest[2..].Split('/') is [{ Length: > 0 } old, var with] && !old.AsSpan().ContainsAny("*?[$\\"):
                with = Value(with);
                variables.Spend(0, (int)Math.Min(int.MaxValue, (long)value.Length * with.Length));
                return value.Replace(old, with, StringComparison.Ordinal);
            default:
                return Unknown;
        }
    }

    private string Trimmed(string value, string rest)
    {
        var longest = rest.Length > 1 && rest[1] == rest[0];
        var pattern = Value(rest[(longest ? 2 : 1)..]);
        variables.Spend(0, value.Length * value.Length * Math.Clamp(pattern.Length, 1, LongestPattern) / 4);
        var lengths = Enumerable.Range(0, value.Length + 1).Where(n => Glob.Matches(pattern, rest[0] == '#' ? value[..n] : value[^n..]));
        var cut = longest ? lengths.LastOrDefault() : lengths.FirstOrDefault();
        return IsUnknown(pattern) ? Unknown : rest[0] == '#' ? value[cut..] : value[..^cut];
    }

    /// <summary>a{1,2} and a{1..3}.</summary>
    private IEnumerable<string> Braces(string word)
    {
        for (var open = new Stack<string>([word]); open.TryPop(out var next);)
        {
            variables.Spend(0, next.Length);
            if (Alternatives(next) is not { } alternatives)
                yield return next;
            else
                Enumerable.Reverse(alternatives).ToList().ForEach(open.Push);
        }
    }

    private List<string>? Alternatives(string word)
    {
        for (var at = 0; at >= 0 && at < word.Length; at = ShellLexer.Skip(word, at))
        {
            if (word[at] != '{' || word.AsSpan(at, Math.Min(word.Length - at, 16 * LongestPattern))
                .IndexOf('}') is not (> 0 and var length))
                continue;
            var (start, inner) = (at, word[(at + 1)..(at + length)]);
            variables.Spend(0, length);
            var values = inner.Split("..").Select(ShellArithmetic.Number).ToArray() is [{ } first, { } last]
                ? Count(first, first <= last ? 1 : -1, last)
                : inner.Contains(',', StringComparison.Ordinal) ? inner.Split(',') : null;
            if (values?.ToList() is not { } all)
                continue;
            variables.Spend(all.Count, (int)Math.Min(int.MaxValue, (long)all.Count * word.Length));
            return all.ConvertAll(v => word[..start] + v + word[(start + length + 1)..]);
        }
        return null;
    }
}
