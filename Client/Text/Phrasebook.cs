using System.Collections.Concurrent;
using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Text;

/// <summary>Translates messages by their keys.</summary>
public sealed class Phrasebook
{
    private static readonly ConcurrentDictionary<string, Phrasebook?> Books = new(StringComparer.Ordinal);

    private readonly Dictionary<string, string> _translations;

    private Phrasebook(Dictionary<string, string> translations) => _translations = translations;

    /// <value>Null for English, and for any language without translations.</value>
    private static Phrasebook? Current =>
        Books.GetOrAdd(CultureInfo.CurrentUICulture.Name, static name => Of(CultureInfo.GetCultureInfo(name)));

    /// <summary>In the reader's language; null if the text is to be shown as it is.</summary>
    public static string? Find(string text) => Current is not null && KeyedText.Of(text) is { } message ? Find(message) : null;

    /// <summary>Null if its English is to be shown: it has no key, or one that is unknown here, as from a newer agent.</summary>
    public static string? Find(KeyedMessage message)
    {
        var translated = false;
        return Current?.Translate(message, ref translated) is { } told && translated ? told : null;
    }

    /// <summary>In the reader's language, or as it is.</summary>
    public static string Tell(string text) => Find(text) ?? text;

    private static Phrasebook? Of(CultureInfo culture)
    {
        for (; !culture.Equals(CultureInfo.InvariantCulture); culture = culture.Parent)
        {
            if (MessageCatalog.Read(typeof(Messages), culture) is { Count: > 0 } translations)
                return new(translations);
        }

        return null;
    }

    private string? Translate(KeyedMessage message, ref bool translated)
    {
        if (message is { Key: KeyedMessage.LegacyKey, Args: [{ Text: { } english }] })
            return english;

        var arguments = new List<string>();
        foreach (var argument in message.Args ?? [])
        {
            if ((argument.Text ?? Translate(argument, ref translated)) is not { } text)
                return null;
            arguments.Add(text);
        }

        if (message.Key is null)
            return string.Concat(arguments);
        if (!_translations.TryGetValue(message.Key, out var template)
            || MessageCatalog.Placeholders(template).DefaultIfEmpty(-1).Max() != arguments.Count - 1)
            return null;
        translated = true;
        return Sentence.Fill(template, arguments);
    }
}
