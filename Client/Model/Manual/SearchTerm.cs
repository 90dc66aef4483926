namespace ClusterPortal.Client.Model.Manual;

/// <summary>A word of a query, which also stands for its other forms and for the manual's word for the same thing.</summary>
internal sealed class SearchTerm
{
    private const int ShortestStem = 3;

    private static readonly string[] Endings = ["s", "es", "ed", "ing"];

    /// <summary>Words that only make a sentence of keywords. "Not", "no", "why" and "without" do more, so they count.</summary>
    private static readonly string[] Fillers =
    [
        "a", "an", "and", "are", "at", "be", "by", "can", "did", "do", "does", "for", "from", "has", "have", "how", "i", "in", "is", "it",
        "its", "make", "must", "my", "need", "of", "on", "or", "should", "the", "their", "to", "we", "what", "which", "with",
    ];

    private static readonly string[][] Synonyms =
    [
        ["backend", "real server"], ["vip", "floating ip", "virtual ip"], ["failover", "fail over"], ["failback", "fail back", "preempt"],
        ["remove", "delete"], ["email", "mail", "e-mail"], ["alert", "alarm", "notification"], ["fencing", "stonith"],
        ["rollback", "roll back", "undo", "revert"], ["backup", "back up"], ["manually", "by hand"], ["faster", "quicker", "speed"],
        ["upgrade", "update"], ["enrol", "enroll"], ["postgresql", "postgres"], ["kubernetes", "k8s"], ["test", "rehearse"],
        ["configuration", "config"],
    ];

    private readonly WordFinder[] _forms;

    private SearchTerm(string word, bool isUnfinished)
    {
        var others = Stems(word).Concat(SynonymsOf(word)).Except([word], StringComparer.OrdinalIgnoreCase);
        _forms = [new(word, isUnfinished), .. others.Select(form => new WordFinder(form, anyEnding: false))];
    }

    /// <param name="isUnfinished">The last word may lack its end.</param>
    public static SearchTerm[] Of(string[] words, bool isUnfinished)
    {
        var keywords = Keywords(JoinCompounds(words));
        return [.. keywords.Select((word, i) => new SearchTerm(word, isUnfinished && i == keywords.Length - 1))];
    }

    /// <summary>The words without the fillers, or all of them if nothing else is left.</summary>
    public static string[] Keywords(string[] words)
    {
        var keywords = Array.FindAll(words, word => !Fillers.Contains(word, StringComparer.OrdinalIgnoreCase));
        return keywords.Length > 0 ? keywords : words;
    }

    public IEnumerable<Range> In(string text) => _forms.SelectMany(form => form.In(text)).Distinct();

    /// <summary>Makes one word of two that are a synonym together, such as "floating IP".</summary>
    private static string[] JoinCompounds(string[] words)
    {
        var joined = new List<string>();
        foreach (var word in words)
        {
            if (joined is [.., var previous] && SynonymsOf($"{previous} {word}").Any())
                joined[^1] = $"{previous} {word}";
            else
                joined.Add(word);
        }

        return [.. joined];
    }

    private static IEnumerable<string> SynonymsOf(string word) =>
        Synonyms.Where(set => set.Intersect(Stems(word).Prepend(word), StringComparer.OrdinalIgnoreCase).Any()).SelectMany(set => set);

    /// <summary>Guesses: "moving" gives "mov" and "move". A wrong guess is seldom a word, so it finds nothing.</summary>
    private static IEnumerable<string> Stems(string word) =>
        from ending in Endings
        where word.Length - ending.Length >= ShortestStem && word.EndsWith(ending, StringComparison.OrdinalIgnoreCase)
        let stem = word[..^ending.Length]
        from form in new[] { stem, stem + "e" }
        select form;
}
