using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Alerting;

/// <summary>A notice is queued in both languages: programs always get English, and queued text can no longer be translated.</summary>
public static class Translations
{
    public static string Say(this IAlertWording words, Sentence message) => words.Translate(Sentence.Text(message));

    public static Notice InBothLanguages(this IAlertWording words, Func<IAlertWording, Notice> describe) =>
        describe(words) with { Chinese = describe(words.Chinese) };

    public static IEnumerable<Notice> AllInBothLanguages(this IAlertWording words, Func<IAlertWording, IEnumerable<Notice>> describe) =>
        describe(words).Zip(describe(words.Chinese), (english, chinese) => english with { Chinese = chinese });
}
