using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Model.Editing;

namespace ClusterPortal.Server.Tests.Manual.References;

/// <summary>The sections of docs/topology.md, from the JSON Schema.</summary>
internal sealed class TopologyReference
{
    private readonly StringBuilder _text = new();
    private readonly TopologyExamples _examples = new();
    private readonly Queue<(string Title, JsonObject Schema)> _sections = new();
    private readonly HashSet<string> _titles = new(StringComparer.Ordinal);

    public static string Write()
    {
        var page = new TopologyReference();
        page._sections.Enqueue(("Cluster", FormSchema.Root));
        while (page._sections.TryDequeue(out var section))
            page.Section(section.Title, section.Schema);
        return page._text.ToString().TrimStart();
    }

    /// <summary>A part that occurs in several places, such as a health check, has one title and so one section.</summary>
    public static string Title(FormField field)
    {
        var name = field.Name == "clientCheck" ? "check" : field.Kind is FieldKind.Parts ? FormSchema.Title(field.Inner!) : field.Label;
        return char.ToUpperInvariant(name[0]) + name[1..];
    }

    private void Section(string title, JsonObject schema)
    {
        var kinds = FormSchema.Kinds(schema);
        var tables = kinds.Values.DefaultIfEmpty(schema)
            .Select(kind => FormSchema.Fields(kind, []).Select(f => Row(f, kind["properties"]![f.Name]!["default"])).ToList()).ToList();
        // A kind repeats a common field only where it has another default.
        var common = tables[0].Where(row => tables.Count(rows => rows.Contains(row, StringComparer.Ordinal)) > tables.Count / 2).ToList();
        if (kinds.Count == 0)
        {
            Table($"## {title}\n\n{_examples.Of(title, kind: null)}", common);
            return;
        }

        Table($"## {title}\n\nThe required field `kind` selects one of the kinds below. These fields apply to all of them.\n", common);
        foreach (var (kind, rows) in kinds.Keys.Zip(tables))
            Table($"### {title}: `{kind}`\n\n{_examples.Of(title, kind)}", rows.Except(common, StringComparer.Ordinal));
    }

    private void Table(string heading, IEnumerable<string> rows) =>
        _text.Append('\n').Append(heading)
            .Append("\n| Field | Type | Default | Description |\n|---|---|---|---|\n").AppendJoin("", rows);

    private string Row(FormField field, JsonNode? value)
    {
        var choices = string.Join(", ", field.Choices.Select(choice => $"`{choice}`"));
        var type = field.Kind switch
        {
            FieldKind.Choice => choices,
            FieldKind.Switch => "boolean",
            FieldKind.Number => "integer",
            FieldKind.Words => "list of " + (choices.Length > 0 ? choices : "strings"),
            FieldKind.Pairs => field.HoldsNumbers ? "map of integers" : "map of strings",
            FieldKind.Part => Link(field),
            FieldKind.Parts => "list of " + Link(field),
            _ => "string",
        };
        Assert.False(string.IsNullOrEmpty(field.Help), $"The field {field.Name} has no description.");
        // An optional field has no default in the schema, so its description ends with it.
        var parts = field.Help.Split(" Default: ");
        var usual = field.Required ? "required" : parts is [_, var said] ? Quoted(said.TrimEnd('.')) : Default(field, value);
        return $"| `{field.Name}` | {type} | {usual} | {parts[0]} |\n";
    }

    private static string Quoted(string value) =>
        value is "unchanged" or "none" || value.Contains(' ', StringComparison.Ordinal) ? value : $"`{value}`";

    private static string Default(FormField field, JsonNode? value) => value switch
    {
        JsonValue scalar => $"`{(scalar.GetValueKind() is JsonValueKind.String ? (string?)scalar : scalar.ToJsonString())}`",
        JsonArray { Count: > 0 } words when field.Kind is FieldKind.Words => $"`[{string.Join(", ", words.Select(w => (string?)w))}]`",
        _ => field.Kind is FieldKind.Switch ? "`false`" : "",
    };

    private string Link(FormField field)
    {
        var name = Title(field).ToLowerInvariant();
        if (_titles.Add(name))
            _sections.Enqueue((Title(field), field.Inner!));
        return $"[{name}](#{name.Replace(' ', '-')})";
    }
}
