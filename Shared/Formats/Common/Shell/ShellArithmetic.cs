using System.Globalization;

namespace ClusterPortal.Shared.Formats.Common.Shell;

/// <summary>The integer expressions that scripts count with. Null is an unknown value, and the result of any other syntax.</summary>
internal sealed class ShellArithmetic(string text, ShellVariables variables)
{
    private static readonly string[][] Levels = [["||"], ["&&"], ["==", "!="], ["<=", ">=", "<", ">"], ["+", "-"], ["*", "/", "%"]];

    private int _at;
    private int _depth;

    public static string Text(long? number) => number?.ToString(CultureInfo.InvariantCulture) ?? ShellVariables.Unknown;

    public static long? Number(string? text) =>
        long.TryParse(text, NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) ? number : null;

    public static long? Evaluate(string text, ShellVariables variables)
    {
        long? value = 1;
        foreach (var part in text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            value = Statement(string.Concat(part.Where(c => !char.IsWhiteSpace(c))), variables);
        return value;
    }

    private static long? Statement(string text, ShellVariables variables)
    {
        var name = string.Concat(text.TrimStart('+', '-').TakeWhile(c => char.IsAsciiLetterOrDigit(c) || c == '_'));
        var assigned = !ShellVariables.IsName(name) ? null
            : (text.StartsWith(name, StringComparison.Ordinal) ? text[name.Length..] : text[..^name.Length]) switch
            {
                "++" => name + "+1",
                "--" => name + "-1",
                ['=', not '=', ..] rest => rest[1..],
                ['+' or '-' or '*', '=', .. var operand] rest => $"{name}{rest[0]}({operand})",
                _ => null,
            };
        var reader = new ShellArithmetic(assigned ?? text, variables);
        var value = reader.Binary(0) is { } result && reader._at == (assigned ?? text).Length ? result : (long?)null;
        if (assigned is not null)
            variables.Set(name, Text(value));
        return value is not null && text.EndsWith("++", StringComparison.Ordinal) ? value - 1 : value;
    }

    private long? Binary(int level)
    {
        if (level == Levels.Length)
            return Operand();
        var left = Binary(level + 1);
        while (Array.Find(Levels[level], o => text.AsSpan(_at).StartsWith(o, StringComparison.Ordinal)) is { } symbol)
        {
            _at += symbol.Length;
            left = (left, Binary(level + 1)) is ({ } a, { } b) ? Apply(symbol, a, b) : null;
        }
        return left;
    }

    private static long? Apply(string symbol, long a, long b) => symbol switch
    {
        "+" => a + b,
        "-" => a - b,
        "*" => a * b,
        "/" => b > 0 ? a / b : null,
        "%" => b > 0 ? a % b : null,
        _ => symbol switch
        {
            "||" => a != 0 || b != 0,
            "&&" => a != 0 && b != 0,
            "==" => a == b,
            "!=" => a != b,
            "<=" => a <= b,
            ">=" => a >= b,
            "<" => a < b,
            _ => a > b,
        } ? 1 : 0,
    };

    private long? Operand()
    {
        if (_at < text.Length && text[_at] is '(' or '-')
        {
            if (++_depth > ShellException.Deepest)
                throw ShellException.TooDeep(null);
            var isBracket = text[_at++] == '(';
            var value = isBracket ? Binary(0) : -Operand();
            _at += isBracket && _at < text.Length ? 1 : 0;
            _depth--;
            return value;
        }
        var start = _at;
        while (_at < text.Length && (char.IsAsciiLetterOrDigit(text[_at]) || text[_at] == '_'))
            _at++;
        var word = text[start.._at];
        return ShellVariables.IsName(word) ? Number(variables.Get(word) is { Length: > 0 } held ? held : "0") : Number(word);
    }
}
