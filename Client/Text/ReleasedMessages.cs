using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Text;

/// <summary>
/// Translates text from records and agents of the first release, which have no message keys. It matches the finished English against that
/// release's wordings, which are frozen in ReleasedMessages.resx.
/// </summary>
public sealed class ReleasedMessages
{
    /// <summary>Templates with gaps and fewer letters than this are parts of sentences and fit anything, e.g. <c>on {0}</c>.</summary>
    private const int FewestLetters = 5;

    private readonly Dictionary<string, string> _whole;
    private readonly Phrase[] _withGaps;
    private readonly Phrase[] _frames;

    /// <param name="translations">By key.</param>
    public ReleasedMessages(IReadOnlyDictionary<string, string> translations)
    {
        var released = MessageCatalog.Read(typeof(ReleasedMessages), CultureInfo.InvariantCulture)
            .Where(w => translations.ContainsKey(w.Key)).OrderBy(w => w.Key, StringComparer.Ordinal)
            .Select(w => (English: w.Value, Translation: translations[w.Key]))
            .ToLookup(w => w.English.Contains("{0}", StringComparison.Ordinal));
        _whole = released[false].ToDictionary(StringComparer.Ordinal);
        // What says more by itself fits better.
        var phrases = released[true].Select(w => new Phrase(w.English, w.Translation))
            .OrderByDescending(p => p.Letters).ThenByDescending(p => p.Signs).ToList();
        _withGaps = [.. phrases.Where(p => p.Letters >= FewestLetters)];
        _frames = [.. phrases.Where(p => p.Letters == 0)];
    }

    /// <summary>Null if no released wording fits.</summary>
    public string? Translate(string text)
    {
        if (_whole.GetValueOrDefault(text) is { } whole)
            return whole;
        foreach (var phrase in _withGaps)
        {
            if (phrase.Match(text) is { } filled)
                return Sentence.Fill(phrase.Translation, Fillers(phrase, filled));
        }

        return SeveralSentences(text) ?? Framed(text);
    }

    /// <summary>
    /// What fills a gap may be a sentence itself. A single word is a name, whatever it means in English, unless it stands where something
    /// is said.
    /// </summary>
    private string[] Fillers(Phrase phrase, string[] filled) =>
        [.. filled.Select((text, gap) =>
            text.Contains(' ', StringComparison.Ordinal) || phrase.Says(gap) ? Translate(text) ?? text : text)];

    /// <summary>Signs without a word around what has words, e.g. <c>{0}: {1}</c>.</summary>
    private string? Framed(string text)
    {
        foreach (var frame in _frames)
        {
            if (frame.Match(text) is { } filled && Fillers(frame, filled) is var told
                && !told.SequenceEqual(filled, StringComparer.Ordinal))
                return Sentence.Fill(frame.Translation, told);
        }

        return null;
    }

    private string? SeveralSentences(string text)
    {
        for (var end = text.IndexOf(". ", StringComparison.Ordinal); end >= 0; end = text.IndexOf(". ", end + 1, StringComparison.Ordinal))
        {
            if (Translate(text[..(end + 1)]) is { } first)
                return first + (Translate(text[(end + 2)..]) ?? text[(end + 2)..]);
        }

        return null;
    }

    /// <summary>A template taken apart: what stands between its gaps, which are numbered in their order.</summary>
    private sealed class Phrase
    {
        private readonly string[] _between;

        public Phrase(string template, string translation)
        {
            Translation = translation;
            var between = new List<string>();
            var rest = template;
            for (var gap = 0; rest.IndexOf($"{{{gap}}}", StringComparison.Ordinal) is >= 0 and var at; gap++)
            {
                between.Add(rest[..at]);
                rest = rest[(at + 3)..];
            }

            _between = [.. between, rest];
            Letters = _between.Sum(b => b.Count(char.IsLetter));
            Signs = _between.Sum(b => b.Length);
        }

        public string Translation { get; }

        public int Letters { get; }

        public int Signs { get; }

        /// <summary>After a colon.</summary>
        public bool Says(int gap) => _between[gap].EndsWith(": ", StringComparison.Ordinal);

        /// <summary>
        /// What fills the gaps of <paramref name="text"/>, each as short as it can be but the last; null: it is another sentence.
        /// </summary>
        public string[]? Match(string text) =>
            Cut(text) is { } filled && !filled.Where((f, gap) => !Says(gap)
                && (f.Contains(": ", StringComparison.Ordinal) || f.Contains(". ", StringComparison.Ordinal))).Any() ? filled : null;

        private string[]? Cut(string text)
        {
            var (first, last) = (_between[0], _between[^1]);
            if (text.Length < first.Length + last.Length || !text.StartsWith(first, StringComparison.Ordinal)
                || !text.EndsWith(last, StringComparison.Ordinal))
                return null;
            var filled = new string[_between.Length - 1];
            var (at, end) = (first.Length, text.Length - last.Length);
            for (var gap = 0; gap < filled.Length - 1; gap++)
            {
                var next = text.IndexOf(_between[gap + 1], at, end - at, StringComparison.Ordinal);
                if (next < 0)
                    return null;
                filled[gap] = text[at..next];
                at = next + _between[gap + 1].Length;
            }

            filled[^1] = text[at..end];
            return filled;
        }
    }
}
