using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>One way in which the imported cluster will behave differently than its predecessor.</summary>
/// <param name="Message">What will differ, in English.</param>
/// <param name="Places">The first lines that cause it, as <c>file:line</c>; empty when no single line does.</param>
public sealed record ImportDifference(string Message, IReadOnlyList<string> Places)
{
    /// <value>The message, for translation; null where it came as text.</value>
    [JsonIgnore]
    public Sentence? Said { get; init; }
}
