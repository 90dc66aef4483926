namespace ClusterPortal.Client.Model.Manual;

/// <summary>Finds a word or a phrase in a text. Only Latin letters and digits join into words, because Chinese has no spaces.</summary>
/// <param name="anyEnding">Also find longer words that begin with it.</param>
internal sealed class WordFinder(string word, bool anyEnding)
{
    private static readonly string[] Inflections = ["", "s", "es", "d", "ed", "ing"];

    public IEnumerable<Range> In(string text)
    {
        for (var at = 0; (at = text.IndexOf(word, at, StringComparison.OrdinalIgnoreCase)) >= 0; at += word.Length)
        {
            var end = at + word.Length;
            while (IsInsideWord(text, end))
                end++;
            if (!IsInsideWord(text, at) && (anyEnding || Inflections.Contains(text[(at + word.Length)..end], StringComparer.Ordinal)))
                yield return at..end;
        }
    }

    private static bool IsInsideWord(string text, int at) =>
        at > 0 && at < text.Length && char.IsAsciiLetterOrDigit(text[at - 1]) && char.IsAsciiLetterOrDigit(text[at]);
}
