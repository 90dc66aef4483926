namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// A message independent of its wording: a stable key and arguments. It is stored and sent beside the English text. Without a key the
/// arguments are shown one after the other; with no member at all, the English is a user's or a program's text and is shown as it is.
/// </summary>
public sealed record KeyedMessage
{
    /// <summary>Up to 0.7.0, quoted text without a key was stored and sent under this key. Its only argument is that text.</summary>
    public const string LegacyKey = "legacy";

    public const int MaxDepth = 12;
    public const int MaxParts = 100;
    public const int MaxCharacters = 4_000;

    /// <value>Text that is never translated.</value>
    public static KeyedMessage Verbatim { get; } = new();

    /// <value>Names the message whatever its wording, such as <c>rollout.waiting-for-node</c>.</value>
    public string? Key { get; init; }

    /// <value>The values for {0}, {1} and so on: texts or nested messages.</value>
    public IReadOnlyList<KeyedMessage>? Args { get; init; }

    /// <value>Set for an argument that is plain text, such as a name or a program's output.</value>
    public string? Text { get; init; }

    /// <summary>Whether this message or a nested one has that key.</summary>
    internal bool Contains(string key) => Key == key || (Args ?? []).Any(argument => argument.Contains(key));

    /// <summary>This message, or <see cref="Verbatim"/> if it exceeds a limit or PostgreSQL could not store it.</summary>
    public KeyedMessage Bounded()
    {
        var (parts, characters) = (0, 0);
        return Fits(this, 1) ? this : Verbatim;

        bool Fits(KeyedMessage? message, int depth) =>
            message is not null && depth <= MaxDepth && ++parts <= MaxParts && TextFits(message.Key) && TextFits(message.Text)
            && (message.Args ?? []).All(argument => Fits(argument, depth + 1));

        bool TextFits(string? text) =>
            text is null || ((characters += text.Length) <= MaxCharacters && !text.Contains('\0', StringComparison.Ordinal));
    }
}
