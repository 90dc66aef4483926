namespace ClusterPortal.Shared.Formats.Common.Shell;

/// <summary>test, [ and [[. Null: the result depends on the node, such as whether a file exists.</summary>
internal static class ShellTest
{
    private const int MostWords = 32;

    public static bool? Evaluate(string[] words, bool patterns)
    {
        if (words.Length > MostWords)
            return null;
        if (Array.FindIndex(words, w => w is "-o" or "||") is > 0 and var or && or < words.Length - 1)
            return Evaluate(words[..or], patterns) | Evaluate(words[(or + 1)..], patterns);
        if (Array.FindIndex(words, w => w is "-a" or "&&") is > 0 and var and && and < words.Length - 1)
            return Evaluate(words[..and], patterns) & Evaluate(words[(and + 1)..], patterns);
        if (words is ["!", _, ..])
            return !Evaluate(words[1..], patterns);
        if (words is ["-x" or "-f" or "-e", var program] && program.EndsWith("ipvsadm", StringComparison.Ordinal)
            && program.Contains("bin/", StringComparison.Ordinal))
            return true;
        return Array.Exists(words, ShellVariables.IsUnknown) ? null : words switch
        {
            [] => false,
            [var text] => text.Length > 0,
            ["-n", var text] => text.Length > 0,
            ["-z", var text] => text.Length == 0,
            [var a, "=" or "==" or "!=", var b] => (patterns && b.Length < 256 ? Glob.Matches(b, a) : a == b) == (words[1] != "!="),
            [var a, var symbol, var b] when (ShellArithmetic.Number(a), ShellArithmetic.Number(b)) is ({ } x, { } y) =>
                Compare(x, symbol, y),
            _ => null,
        };
    }

    private static bool? Compare(long a, string symbol, long b) => symbol switch
    {
        "-eq" => a == b,
        "-ne" => a != b,
        "-lt" => a < b,
        "-le" => a <= b,
        "-gt" => a > b,
        "-ge" => a >= b,
        _ => null,
    };
}
