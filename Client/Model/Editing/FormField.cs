using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>One property of the document, as the schema describes it.</summary>
/// <param name="Help">What it means, in the model's English; null: its name says it.</param>
/// <param name="Required">The document is refused without it.</param>
/// <param name="Optional">It may be left out, and then means something else than any value.</param>
/// <param name="Choices">The words it may be; of a list: its entries.</param>
/// <param name="Inner">Of a part, or of each entry of a list of parts.</param>
public sealed partial record FormField(string Name, FieldKind Kind, string? Help, bool Required, bool Optional, IReadOnlyList<string> Choices, JsonObject? Inner)
{
    /// <summary><c>startTimeoutMs</c> as "start timeout (ms)".</summary>
    public string Label { get; } = LabelOf(Name);

    /// <summary>Of names with values: the values are whole numbers.</summary>
    public bool HoldsNumbers { get; init; }

    public static string LabelOf(string name)
    {
        var unit = name.EndsWith("Ms", StringComparison.Ordinal) ? "ms" : name.EndsWith("Seconds", StringComparison.Ordinal) ? "s" : null;
        var bare = unit switch { "ms" => name[..^2], "s" => name[..^7], _ => name };
        var words = Capital().Replace(bare, m => " " + m.Value.ToLowerInvariant());
        return unit is null ? words : $"{words} ({unit})";
    }

    [GeneratedRegex("[A-Z]", RegexOptions.None, 1000)]
    private static partial Regex Capital();
}

public enum FieldKind
{
    Text,
    Number,
    Switch,
    Choice,

    /// <summary>A list of words.</summary>
    Words,

    /// <summary>Names with values.</summary>
    Pairs,

    /// <summary>An object within.</summary>
    Part,

    /// <summary>A list of objects.</summary>
    Parts,
}
