namespace ClusterPortal.Client.Model.Manual;

/// <summary>A passage that was found, with the text around its first match.</summary>
public sealed record ManualHit(ManualEntry Page, ManualPassage Passage, string Before, string Match, string After)
{
    public string Link => Page.LinkTo(Passage);
}

/// <summary>Finds the passages that answer a few keywords, or a whole question.</summary>
public static class ManualSearch
{
    public const int LongestQuery = 100;
    public const int MostHits = 20;

    private const int Context = 40;
    private const int MostMentions = 4;

    /// <summary>A passage may lack one in so many keywords, because a question has words of its own, such as "last night".</summary>
    private const int KeywordsPerMiss = 3;

    private static readonly Lazy<List<ManualEntry>> Pages = new(() =>
    [
        .. ManualFiles.Addresses.Where(address => address.Length > 0 && !Path.HasExtension(address)).Order(StringComparer.Ordinal)
            .Select(address => new ManualEntry(address, ManualArticle.Find(address)!)),
    ]);

    private static IEnumerable<ManualPassage> Passages => Pages.Value.SelectMany(page => page.Article.Passages);

    /// <summary>The best first. Developers' pages, the changelog and translations for other readers come last.</summary>
    public static IReadOnlyList<ManualHit> Find(string query, string language)
    {
        var words = Words(query[..Math.Min(query.Length, LongestQuery)]);
        if (words.Length == 0)
            return [];
        // The reader may still be typing the last word.
        var lastTerm = SearchTerm.Of(words, isUnfinished: false)[^1];
        var isKnown = Passages.Any(passage => Has(passage, lastTerm));
        if (isKnown && Find(words, language, isUnfinished: false) is [_, ..] hits)
            return hits;
        return Find(words, language, isUnfinished: true);
    }

    private static string[] Words(string text) =>
        [.. text.Split().Select(word => word.Trim('?', '？', ',', '.', ':', '"', '(', ')')).Where(word => word.Length > 0)];

    private static List<ManualHit> Find(string[] typed, string language, bool isUnfinished)
    {
        var terms = SearchTerm.Of(typed, isUnfinished);
        var rarities = Array.ConvertAll(terms, Rarity);
        string[] spellings = [string.Join(' ', typed), string.Join('-', typed)];
        var phrases = Array.ConvertAll(spellings, spelling => new WordFinder(spelling, isUnfinished));
        var hits =
            from page in Pages.Value
            let pageScores = Array.ConvertAll(terms, term => term.In(page.Article.Title).Any() ? 2 : 0)
            from passage in page.Article.Passages
            let ownScores = Array.ConvertAll(terms, term => Score(passage, term.In))
            let scores = ownScores.Zip(pageScores, (own, ofPage) => own + ofPage).ToList()
            where ownScores.Max() > 0 && scores.Count(score => score == 0) <= terms.Length / KeywordsPerMiss
            let termScore = scores.Zip(rarities, (score, rarity) => score * rarity).Sum() / rarities.Sum()
            let phraseScore = phrases.Max(phrase => Score(passage, phrase.In))
            orderby IsForOthers(page, language), spellings.Contains(passage.Title, StringComparer.OrdinalIgnoreCase) descending,
                (termScore + phraseScore + TitleFit(passage, terms)) * Weight(page) descending,
                page.Address != "problems" // many problems share their code with an event
            let matches = phrases.SelectMany(phrase => phrase.In(passage.Text)).Concat(terms.SelectMany(term => term.In(passage.Text)))
            select Hit(page, passage, matches.FirstOrDefault());
        return [.. hits.Take(MostHits)];
    }

    private static bool IsForOthers(ManualEntry page, string language) =>
        page.Address.StartsWith("dev/", StringComparison.Ordinal) || page.Address == "CHANGELOG"
        || (page.Article.Language != "en" && page.Article.Language != language);

    /// <summary>A task with its commands answers a question better than an entry in a list of names.</summary>
    private static double Weight(ManualEntry page) =>
        page.Address is "problems" or "events" or "metrics" or "topology" or "cli" or "agent" ? 0.75 : 1;

    private static bool Has(ManualPassage passage, SearchTerm term) => term.In(passage.Title).Any() || term.In(passage.Text).Any();

    /// <summary>A term that few passages have, such as "Slack", says more about the question than "node" does.</summary>
    private static double Rarity(SearchTerm term) =>
        Math.Log(1 + (Passages.Count() / (1.0 + Passages.Count(passage => Has(passage, term)))));

    /// <summary>A heading outweighs a row's name, and that any number of mentions. The first mention counts most.</summary>
    private static double Score(ManualPassage passage, Func<string, IEnumerable<Range>> find)
    {
        var mentions = 2 * Math.Sqrt(find(passage.Text).Take(MostMentions).Count());
        if (!find(passage.Title).Any())
            return mentions;
        return mentions + (passage.Level == 0 ? 5 : 10);
    }

    /// <summary>Favours a title that has many of the terms, and few other words before its colon.</summary>
    private static double TitleFit(ManualPassage passage, SearchTerm[] terms)
    {
        var topic = passage.Title.Split(':')[0];
        double found = terms.Count(term => term.In(topic).Any());
        var topicLength = Math.Max(1, SearchTerm.Keywords(Words(topic)).Length);
        return 5 * (found / terms.Length) * Math.Min(1, found / topicLength);
    }

    private static ManualHit Hit(ManualEntry page, ManualPassage passage, Range match)
    {
        var (before, after) = (passage.Text[..match.Start], passage.Text[match.End..]);
        return new(page, passage, before.Length > Context ? "…" + before[^Context..].Split(' ', 2)[^1] : before,
            passage.Text[match], after.Length > 2 * Context ? after[..(2 * Context)] + "…" : after);
    }
}
