using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>What the editor offers at the cursor.</summary>
/// <param name="Apply">The text that is inserted.</param>
/// <param name="Info">The field's description.</param>
public sealed record Completion(string Label, string Apply, string? Info);

/// <summary>
/// Completes field names and values from the topology's schema. It goes by indentation, because a document that is being typed does not
/// parse. Inside braces it offers nothing.
/// </summary>
public static partial class YamlCompletion
{
    public static IReadOnlyList<Completion> At(string text, int offset)
    {
        var before = text[..Math.Clamp(offset, 0, text.Length)].Split('\n');
        if (Typing().Match(before[^1]) is not { Success: true } typing)
            return [];
        var here = Parse(before[^1]);
        var above = before[..^1].Reverse().Where(HasContent).Select(Parse).ToList();
        var below = text.Split('\n').Skip(before.Length).Where(HasContent).Select(Parse);
        if (SchemaOf(here.Column, above) is not { } schema)
            return [];

        var siblings = Siblings(here, above, below);
        var kind = siblings.Find(line => line.Key == "kind")?.Value;
        var fields = FormSchema.Fields(schema, new JsonObject { ["kind"] = kind });
        var kinds = FormSchema.Kinds(schema).Keys.ToList();
        if (typing.Groups["key"].Success)
            return [.. Values(here.Key, fields, kinds).Select(value => new Completion(value, value, null))];
        if (kinds.Count > 0 && kind is null)
            return [new("kind", "kind: ", null)];
        return [.. fields.Where(field => !siblings.Exists(line => line.Key == field.Name))
            .Select(field => new Completion(field.Name, field.Name + (field.Inner is null ? ": " : ":"), field.Help))];
    }

    private static IReadOnlyList<string> Values(string key, IReadOnlyList<FormField> fields, List<string> kinds) =>
        key == "kind" && kinds.Count > 0 ? kinds : fields.FirstOrDefault(field => field.Name == key)?.Choices ?? [];

    /// <param name="above">Nearest first.</param>
    private static JsonObject? SchemaOf(int column, List<Line> above)
    {
        var parents = new Stack<string>();
        foreach (var line in above.Where(line => line.Column < column))
        {
            parents.Push(line.Key);
            column = line.Column;
        }

        return parents.Aggregate<string, JsonObject?>(FormSchema.Root,
            (schema, key) => schema is null ? null : FormSchema.Known(schema).FirstOrDefault(field => field.Name == key)?.Inner);
    }

    /// <summary>The other keys of the mapping. A dash begins a new one.</summary>
    private static List<Line> Siblings(Line here, List<Line> above, IEnumerable<Line> below)
    {
        var earlier = Level(here.StartsItem ? [] : above).ToList();
        var start = earlier.FindIndex(line => line.StartsItem);
        return [.. start < 0 ? earlier : earlier[..(start + 1)], .. Level(below).TakeWhile(line => !line.StartsItem)];

        IEnumerable<Line> Level(IEnumerable<Line> lines) =>
            lines.TakeWhile(line => line.Column >= here.Column).Where(line => line.Column == here.Column);
    }

    private static bool HasContent(string line) => line.TrimStart() is [not '#', ..];

    private static Line Parse(string line)
    {
        var content = line.TrimStart(' ', '-');
        var parts = content.Split(':', 2, StringSplitOptions.TrimEntries);
        return new(line.Length - content.Length, line.TrimStart().StartsWith('-'), parts[0], parts[^1].Split(' ')[0].Trim('"', '\''));
    }

    [GeneratedRegex(@"^ *(- +)?((?<key>\w+): +(\[([\w-]+, *)*)?[\w-]*|\w*)$", RegexOptions.ExplicitCapture, 1000)]
    private static partial Regex Typing();

    /// <param name="Column">Of the key.</param>
    private sealed record Line(int Column, bool StartsItem, string Key, string Value);
}
