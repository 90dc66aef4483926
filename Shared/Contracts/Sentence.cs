using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;

namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// A message for users, written as an interpolated string: <c>$"{name} has no carrier"</c>. <see cref="MessageCatalog"/> gives its
/// template a stable key, by which it is translated.
/// </summary>
[InterpolatedStringHandler]
public sealed class Sentence : IEquatable<Sentence>
{
    private readonly List<(string Text, object? Filled)> _parts;
    private string? _text;

    /// <summary>Called by the compiler.</summary>
    /// <param name="literalLength">Characters between the gaps.</param>
    /// <param name="formattedCount">Gaps.</param>
    public Sentence(int literalLength, int formattedCount)
    {
        _ = literalLength;
        _parts = new List<(string, object?)>((2 * formattedCount) + 1);
    }

    /// <value>With {0}, {1} and so on for the gaps.</value>
    public string Template
    {
        get
        {
            var text = new StringBuilder();
            var gaps = 0;
            foreach (var (literal, filled) in _parts)
                _ = filled is null ? text.Append(literal) : text.Append(CultureInfo.InvariantCulture, $"{{{gaps++}}}");
            return text.ToString();
        }
    }

    /// <value>What fills the gaps: texts and sentences.</value>
    public IEnumerable<object> Arguments => _parts.Select(p => p.Filled).OfType<object>();

    /// <summary>Several sentences, one after the other; it has no template of its own.</summary>
    public static Sentence Join(IEnumerable<Sentence> sentences)
    {
        var joined = new Sentence(0, 4);
        foreach (var sentence in sentences)
            joined.AppendFormatted(sentence);
        return joined;
    }

    /// <summary>Text that is shown as it is in every language, such as a program's output.</summary>
    public static Sentence Verbatim(string text) => $"{text}";

    /// <summary>The message in a field of an agent's report or event. It keeps the key that came with it.</summary>
    public static Sentence Reported(string? text) => $"{text}";

    /// <summary>
    /// For the string field of a contract: the English text, linked to the sentence's key and arguments. See <see cref="KeyedText"/>.
    /// </summary>
    public static string Text(Sentence sentence)
    {
        // Reports convert the same sentence every second.
        return sentence._text ??= KeyedText.LinkedCopy(sentence.ToString(), sentence);
    }

    /// <inheritdoc cref="Text"/>
    public static string? TextOrNull(Sentence? sentence) => sentence is null ? null : Text(sentence);

    /// <summary>Its key and arguments. A template without words, such as <c>{0}/{1}</c>, has no key and becomes a list of parts.</summary>
    public KeyedMessage ToKeyed()
    {
        if (MessageCatalog.Find(Template, Arguments.Select(Argument)) is { } known)
            return known;
        KeyedMessage[] parts = [.. _parts.Select(p => Argument(p.Filled ?? p.Text))];
        if (Array.TrueForAll(parts, p => p.Text is not null))
            return KeyedMessage.Verbatim;
        return parts is [var only] ? only : new() { Args = parts };
    }

    private static KeyedMessage Argument(object value) =>
        (value is Sentence sentence ? sentence.ToKeyed() : KeyedText.Of((string)value)) is { } message && message != KeyedMessage.Verbatim
            ? message
            : new() { Text = value.ToString() };

    /// <summary>The same sentence with each text in its gaps changed. It is copied only if one does change.</summary>
    internal Sentence WithArguments(Func<string, string> change)
    {
        var changed = this;
        for (var i = 0; i < _parts.Count; i++)
        {
            var filled = _parts[i].Filled switch
            {
                Sentence inner => inner.WithArguments(change),
                string text => change(text),
                _ => (object?)null,
            };
            if (ReferenceEquals(filled, _parts[i].Filled))
                continue;
            if (ReferenceEquals(changed, this))
            {
                changed = new Sentence(0, _parts.Count);
                changed._parts.AddRange(_parts);
            }

            changed._parts[i] = (_parts[i].Text, filled);
        }

        return changed;
    }

    public void AppendLiteral(string value) => Add(value, null);

    public void AppendFormatted(string? value) => Add("", value ?? "");

    /// <summary>A sentence within the sentence; null: nothing.</summary>
    public void AppendFormatted(Sentence? value) => Add("", (object?)value ?? "");

    public void AppendFormatted<T>(T value) => AppendFormatted(value, format: null);

    public void AppendFormatted<T>(T value, string? format) =>
        AppendFormatted(value is IFormattable formattable ? formattable.ToString(format, CultureInfo.InvariantCulture) : value?.ToString());

    /// <summary>In another language, by English template. The dashboard translates <see cref="ToKeyed"/> instead.</summary>
    /// <param name="translate">Finds the template there; null: there is none, and the sentence stays English.</param>
    /// <param name="between">What stands between sentences.</param>
    public string In(Func<string, string?> translate, string between)
    {
        string[] filled = [.. Arguments.Select(a => a is Sentence sentence ? sentence.In(translate, between) : (string)a)];
        if (_parts.TrueForAll(p => p.Filled is Sentence))
            return string.Join(between, filled);
        return translate(Template) is { } template ? Fill(template, filled) : ToString();
    }

    /// <summary>Puts texts into the gaps of a template, in one pass: they may hold braces themselves.</summary>
    public static string Fill(string template, IReadOnlyList<string> filled)
    {
        var text = new StringBuilder();
        for (var i = 0; i < template.Length; i++)
        {
            if (template[i] == '{' && i + 2 < template.Length && template[i + 2] == '}' && template[i + 1] - '0' is >= 0 and var gap && gap < filled.Count)
            {
                text.Append(filled[gap]);
                i += 2;
            }
            else
                text.Append(template[i]);
        }
        return text.ToString();
    }

    /// <summary>In English.</summary>
    public override string ToString()
    {
        if (_parts is [var only])
            return TextOf(only);
        var between = _parts.TrueForAll(p => p.Filled is Sentence) ? " " : "";
        return string.Join(between, CollectionsMarshal.AsSpan(_parts.ConvertAll(TextOf)));

        static string TextOf((string Text, object? Filled) part) => part.Filled?.ToString() ?? part.Text;
    }

    public bool Equals(Sentence? other) => other is not null && _parts.SequenceEqual(other._parts);

    public override bool Equals(object? obj) => Equals(obj as Sentence);

    public override int GetHashCode() => ToString().GetHashCode(StringComparison.Ordinal);

    private void Add(string literal, object? filled)
    {
        _parts.Add((literal, filled));
        _text = null;
    }
}
