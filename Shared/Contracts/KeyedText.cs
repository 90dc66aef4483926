using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// Links English text to its <see cref="KeyedMessage"/> within one process, so that code can pass messages around as plain strings.
/// The link belongs to the string instance, not to its characters. A user's text that reads the same has none, and text that was masked,
/// shortened or concatenated is a new string without one: arguments never reveal more than the text does.
/// A contract carries the link to another process in a <c>Keyed…</c> property that calls <c>Of</c> and <c>Link</c>.
/// </summary>
public static class KeyedText
{
    /// <summary>Holds a <see cref="KeyedMessage"/>, or a <see cref="Sentence"/> whose key is looked up only when it is needed.</summary>
    private static readonly ConditionalWeakTable<string, object> Links = [];

    /// <summary>The message behind a text; null if it has none, as in records of 0.1.0.</summary>
    public static KeyedMessage? Of(string? text) => text is null || !Links.TryGetValue(text, out var linked)
        ? null
        : linked as KeyedMessage ?? ((Sentence)linked).ToKeyed().Bounded();

    /// <summary>One entry for each text; null if none has a message.</summary>
    public static IReadOnlyList<KeyedMessage?>? Of(IReadOnlyList<string>? texts) =>
        texts?.Select(Of).ToList() is { } messages && messages.Exists(m => m is not null) ? messages : null;

    /// <summary>The values that have a message; null if none has.</summary>
    public static IReadOnlyDictionary<string, KeyedMessage>? Of(IReadOnlyDictionary<string, string>? texts)
    {
        Dictionary<string, KeyedMessage>? messages = null;
        foreach (var (name, text) in texts ?? Enumerable.Empty<KeyValuePair<string, string>>())
        {
            if (Of(text) is { } message)
                (messages ??= new(StringComparer.Ordinal))[name] = message;
        }

        return messages;
    }

    /// <summary>A copy of the text that is linked to a message which was read or received with it.</summary>
    [return: NotNullIfNotNull(nameof(text))]
    public static string? Link(string? text, KeyedMessage? message) =>
        text is null || message is null ? text : LinkedCopy(text, message.Bounded());

    [return: NotNullIfNotNull(nameof(texts))]
    public static IReadOnlyList<string>? Link(IReadOnlyList<string>? texts, IReadOnlyList<KeyedMessage?>? messages) =>
        messages is null || messages.Count != texts?.Count ? texts : [.. texts.Zip(messages, (text, message) => Link(text, message))];

    [return: NotNullIfNotNull(nameof(texts))]
    public static IReadOnlyDictionary<string, string>? Link(
        IReadOnlyDictionary<string, string>? texts, IReadOnlyDictionary<string, KeyedMessage>? messages) =>
        texts is null || messages is null ? texts : new SortedDictionary<string, string>(
            texts.ToDictionary(t => t.Key, t => Link(t.Value, messages.GetValueOrDefault(t.Key)), StringComparer.Ordinal),
            StringComparer.Ordinal);

    /// <summary>For a new record: text that is not a message, such as a user's, is marked so that nobody takes it for one.</summary>
    public static string OrVerbatim(string text) => Of(text) is null ? Link(text, KeyedMessage.Verbatim) : text;

    internal static string LinkedCopy(string text, object message)
    {
        if (text.Length == 0)
            return text; // every empty string is the same instance
        var copy = new string(text.AsSpan());
        Links.Add(copy, message);
        return copy;
    }
}
