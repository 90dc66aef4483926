using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>A value that the imported files lack.</summary>
/// <param name="Key">Its key in <see cref="ImportRequest.Answers"/>, such as <c>address.lb2</c>.</param>
/// <param name="Kind">What sort of value answers it.</param>
/// <param name="Message">The question, in English.</param>
public sealed record ImportQuestion(string Key, ImportQuestionKind Kind, string Message)
{
    /// <value>The import is refused without an answer.</value>
    public bool Required { get; init; }

    /// <value>The request has a valid answer. Answers are never returned.</value>
    public bool Answered { get; init; }

    /// <value>What the import uses without an answer.</value>
    public string? Suggested { get; init; }

    /// <value>The valid answers to a choice.</value>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <value>The question, for translation; null where it came as text.</value>
    [JsonIgnore]
    public Sentence? Said { get; init; }
}
