using System.Runtime.InteropServices;
using System.Text;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// Finds secrets in a program's output after an agent of any version has folded it onto one line, picked one of its lines, or cut it.
/// White space and control characters compare as one space. Each line of a secret is also a secret of its own.
/// </summary>
internal sealed class SecretSearch
{
    /// <summary>Shorter values, such as <c>1</c> for a parameter named passive, occur everywhere by chance.</summary>
    public const int Shortest = 4;

    /// <summary>A secret is indexed in blocks of this length, so that a long part of it is found without the rest.</summary>
    private const int Block = 16;

    /// <summary>Agents put this where they cut a text.</summary>
    private const char CutMark = '…';

    /// <summary>In events stored before 0.3.0, a health check's response is cut after 200 characters without a mark, and trimmed.</summary>
    private const int MayBeCut = 180;

    private readonly HashSet<string> _parts = new(StringComparer.Ordinal);
    private readonly Dictionary<long, List<Anchor>> _anchors = [];

    /// <summary>Secrets that are mostly white space, and too short without it.</summary>
    private readonly List<string> _unfolded = [];

    public SecretSearch(IEnumerable<string> secrets)
    {
        foreach (var secret in secrets)
        {
            if (Fold(secret).Trim().Length < Shortest)
                _unfolded.Add(secret);
            var withoutSurrogates = string.Concat(secret.Select(c => char.IsSurrogate(c) ? ' ' : c)); // as health checks show it
            foreach (var form in (string[])[secret, withoutSurrogates])
                _parts.UnionWith(form.Split('\n', '\r').Append(form).Select(p => Fold(p).Trim()).Where(p => p.Length >= Shortest));
        }

        var indexed = new HashSet<string>(StringComparer.Ordinal);
        foreach (var part in _parts)
        {
            var length = Math.Min(part.Length, Block);
            for (var next = 0; next < part.Length; next += Block)
            {
                var at = Math.Min(next, part.Length - length);
                // Equal blocks in equal surroundings need one entry, which bounds the work for a repetitive secret.
                if (indexed.Add($"{Math.Min(at, Block)} {part[Math.Max(0, at - Block)..Math.Min(part.Length, at + (2 * Block))]}"))
                    (CollectionsMarshal.GetValueRefOrAddDefault(_anchors, KeyOf(part, at), out _) ??= []).Add(new(part, at, length));
            }
        }
    }

    /// <summary>The same instance if it holds no secret.</summary>
    public string Hide(string text)
    {
        if (_parts.Count == 0 && _unfolded.Count == 0)
            return text;
        var folded = Fold(text);
        bool[]? hidden = null;
        foreach (var (from, to) in Find(folded))
            (hidden ??= new bool[folded.Length]).AsSpan(from..to).Fill(true);
        var clean = hidden is null ? text : Replace(text, hidden);
        foreach (var secret in _unfolded)
            clean = clean.Replace(secret, TopologyDiff.Blot, StringComparison.Ordinal);
        return clean;
    }

    private IEnumerable<(int From, int To)> Find(string text)
    {
        for (var at = 0; at < text.Length; at++)
        {
            if (at + Shortest <= text.Length && _anchors.TryGetValue(KeyOf(text, at), out var anchors))
            {
                foreach (var anchor in anchors)
                {
                    if (anchor.Match(text, at) is { } match)
                        yield return match;
                }
            }

            if (text[at] == CutMark && LongestStart(text.AsSpan(0, at)) is > 0 and var before)
                yield return (at - before, at);
            if (text[at] == CutMark && LongestEnd(text.AsSpan(at + 1)) is > 0 and var after)
                yield return (at + 1, at + 1 + after);
        }

        if (text.Length >= MayBeCut && LongestStart(text) is >= Shortest and var last)
            yield return (text.Length - last, text.Length);
    }

    /// <summary>How much of the start of a secret the text ends with. The index finds a block or more.</summary>
    private int LongestStart(ReadOnlySpan<char> text)
    {
        var longest = 0;
        foreach (var part in _parts)
        {
            for (var length = Math.Min(part.Length, Block); length > longest; length--)
                longest = text.EndsWith(part.AsSpan(0, length), StringComparison.Ordinal) ? length : longest;
        }

        return longest;
    }

    /// <summary>How much of the end of a secret the text starts with.</summary>
    private int LongestEnd(ReadOnlySpan<char> text)
    {
        var longest = 0;
        foreach (var part in _parts)
        {
            for (var length = Math.Min(part.Length, Block); length > longest; length--)
                longest = text.StartsWith(part.AsSpan(part.Length - length), StringComparison.Ordinal) ? length : longest;
        }

        return longest;
    }

    /// <param name="hidden">For each character of the folded text.</param>
    private static string Replace(string text, bool[] hidden)
    {
        var (clean, folded) = (new StringBuilder(), -1);
        for (var i = 0; i < text.Length; i++)
        {
            var isNext = !IsFoldedAway(text, i);
            folded += isNext ? 1 : 0;
            // Half of a surrogate pair cannot be stored.
            var isHalf = char.IsHighSurrogate(text[i]) ? folded + 1 < hidden.Length && hidden[folded + 1]
                : char.IsLowSurrogate(text[i]) && folded > 0 && hidden[folded - 1];
            if (!hidden[folded] && !isHalf)
                clean.Append(text[i]);
            else if (hidden[folded] && isNext && (folded == 0 || !hidden[folded - 1]))
                clean.Append(TopologyDiff.Blot);
        }

        return clean.ToString();
    }

    private static string Fold(string text)
    {
        StringBuilder? folded = null;
        for (var i = 0; i < text.Length; i++)
        {
            if (IsFoldedAway(text, i))
                folded ??= new(text, 0, i, text.Length);
            else if (text[i] != ' ' && IsBlank(text[i]))
                (folded ??= new(text, 0, i, text.Length)).Append(' ');
            else
                folded?.Append(text[i]);
        }

        return folded?.ToString() ?? text;
    }

    private static bool IsFoldedAway(string text, int at) => at > 0 && IsBlank(text[at]) && IsBlank(text[at - 1]);

    private static bool IsBlank(char c) => char.IsWhiteSpace(c) || char.IsControl(c);

    private static long KeyOf(string text, int at) => MemoryMarshal.Read<long>(MemoryMarshal.AsBytes(text.AsSpan(at, Shortest)));

    /// <summary>One block of a secret.</summary>
    private readonly record struct Anchor(string Part, int Offset, int Length)
    {
        /// <summary>Where the block stands in the text, with what agrees of the blocks beside it; null if it is not here.</summary>
        public (int From, int To)? Match(string text, int at)
        {
            var after = text.AsSpan(at).CommonPrefixLength(Part.AsSpan(Offset, Math.Min(Part.Length - Offset, 2 * Block)));
            if (after < Length)
                return null;
            var before = 0;
            while (before < Math.Min(Block, Math.Min(at, Offset)) && text[at - before - 1] == Part[Offset - before - 1])
                before++;
            return (at - before, at + after);
        }
    }
}
