using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Contracts;

/// <summary>A revision in a form that others read.</summary>
/// <param name="Name">The file's name, such as <c>ha.cf</c>.</param>
/// <param name="Text">The file's content.</param>
public sealed record ExportedFile(string Name, string Text)
{
    /// <value>What the topology declares and this format cannot say, in English.</value>
    public IReadOnlyList<string> Unsaid { get; init; } = [];

    /// <value>The same, to be told in other languages.</value>
    [JsonIgnore]
    public IReadOnlyList<Sentence> Said { get; init; } = [];
}
