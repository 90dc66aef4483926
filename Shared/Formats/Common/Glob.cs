namespace ClusterPortal.Shared.Formats.Common;

/// <summary>Shell patterns with *, ? and [a-z], matched without recursion.</summary>
internal static class Glob
{
    public static bool Matches(string pattern, string text)
    {
        var (p, t, star, resume) = (0, 0, -1, 0);
        while (t < text.Length)
        {
            if (p < pattern.Length && pattern[p] == '*')
                (star, resume) = (++p, t);
            else if (p < pattern.Length && Step(pattern, p, text[t]) is { } next)
                (p, t) = (next, t + 1);
            else if (star >= 0)
                (p, t) = (star, ++resume);
            else
                return false;
        }
        return pattern.AsSpan(p).TrimStart('*').IsEmpty;
    }

    /// <summary>Where the pattern goes on if its element at <paramref name="at"/> matches the character.</summary>
    private static int? Step(string pattern, int at, char c)
    {
        var end = pattern[at] == '[' && at + 2 < pattern.Length ? pattern.IndexOf(']', at + 2) : -1;
        if (end < 0)
            return pattern[at] == '?' || pattern[at] == c ? at + 1 : null;
        var negated = pattern[at + 1] is '!' or '^';
        var found = false;
        for (var i = at + (negated ? 2 : 1); i < end; i++)
        {
            var isRange = i + 2 < end && pattern[i + 1] == '-';
            found |= isRange ? pattern[i] <= c && c <= pattern[i + 2] : pattern[i] == c;
            i += isRange ? 2 : 0;
        }
        return found != negated ? end + 1 : null;
    }
}
