namespace ClusterPortal.Client.Model.Manual;

/// <summary>A passage that was found, with the text around its first match.</summary>
public sealed record ManualHit(ManualEntry Page, ManualPassage Passage, string Before, string Match, string After)
{
    public string Link => Page.LinkTo(Passage);
}

/// <summary>Finds the passages that contain every word of a query.</summary>
public static class ManualSearch
{
    public const int LongestQuery = 100;
    public const int MostHits = 20;

    private const int Context = 40;

    private static readonly Lazy<List<ManualEntry>> Pages = new(() =>
    [
        .. ManualFiles.Addresses.Where(address => address.Length > 0 && !Path.HasExtension(address)).Order(StringComparer.Ordinal)
            .Select(address => new ManualEntry(address, ManualArticle.Find(address)!)),
    ]);

    /// <summary>The best first. Developers' pages, the changelog and translations for other readers come last.</summary>
    public static IReadOnlyList<ManualHit> Find(string query, string language)
    {
        ArgumentNullException.ThrowIfNull(query);
        var words = query[..Math.Min(query.Length, LongestQuery)].Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0)
            return [];
        // The reader may still be typing the last word.
        return Find(words, language, isUnfinished: false) is [_, ..] hits ? hits : Find(words, language, isUnfinished: true);
    }

    private static List<ManualHit> Find(string[] typed, string language, bool isUnfinished)
    {
        var words = typed.Select((word, i) => new WordFinder(word, isUnfinished && i == typed.Length - 1)).ToArray();
        string[] spellings = [string.Join(' ', typed), string.Join('-', typed)];
        var phrases = Array.ConvertAll(spellings, spelling => new WordFinder(spelling, isUnfinished));
        var hits =
            from page in Pages.Value
            let isForOthers = page.Address.StartsWith("dev/", StringComparison.Ordinal) || page.Address == "CHANGELOG"
                || (page.Article.Language != "en" && page.Article.Language != language)
            from passage in page.Article.Passages
            let scores = Array.ConvertAll(words, word => Score(passage, word))
            where scores.Max() > 0 && words.Where((_, i) => scores[i] == 0).All(word => word.In(page.Article.Title).Any())
            orderby isForOthers, spellings.Contains(passage.Title, StringComparer.OrdinalIgnoreCase) descending,
                scores.Sum() + phrases.Max(phrase => Score(passage, phrase)) descending,
                page.Address != "problems" // many problems share their code with an event
            select Hit(page, passage, phrases.Concat(words).SelectMany(word => word.In(passage.Text)).FirstOrDefault());
        return [.. hits.Take(MostHits)];
    }

    /// <summary>A heading outweighs a row's name, and that any number of mentions.</summary>
    private static int Score(ManualPassage passage, WordFinder word) =>
        word.In(passage.Text).Take(4).Count() + (!word.In(passage.Title).Any() ? 0 : passage.Level == 0 ? 5 : 10);

    private static ManualHit Hit(ManualEntry page, ManualPassage passage, Range match)
    {
        var (before, after) = (passage.Text[..match.Start], passage.Text[match.End..]);
        return new(page, passage, before.Length > Context ? "…" + before[^Context..].Split(' ', 2)[^1] : before,
            passage.Text[match], after.Length > 2 * Context ? after[..(2 * Context)] + "…" : after);
    }
}
