using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>Puts messages one after the other, so that they can still be translated.</summary>
public static class Paragraph
{
    /// <summary>A message that ends with a program's output has no full stop of its own.</summary>
    /// <param name="messages">At least one.</param>
    public static Sentence Of(IEnumerable<string> messages) => messages.Select(Sentence.Verbatim)
        .Aggregate((text, next) => text.ToString() is [.., '.' or '。'] ? Sentence.Join([text, next]) : $"{text}. {next}");

    /// <summary>The message with a full stop, so that another can follow it.</summary>
    public static Sentence Closed(Sentence message) => message.ToString() is [.., '.' or '!' or '?'] ? message : $"{message}.";
}
