using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Model.Editing;

namespace ClusterPortal.Server.Tests.Manual;

/// <summary>Writes docs/topology.md from the JSON Schema.</summary>
internal sealed class TopologyReference
{
    private const string Introduction = """
        # Topology reference

        <!-- Generated from the JSON Schema by TopologyReferenceTests. Edit the descriptions in Shared/Topology instead. -->

        A topology describes one cluster, in YAML or JSON. The portal rejects unknown fields, and serves the JSON Schema at
        `/api/v1/schema/topology.json`. Start from one of the [examples](../examples), and see [how to write the YAML](guides/git.md).

        """;

    private readonly StringBuilder _text = new(Introduction);
    private readonly Queue<(string Title, JsonObject Schema)> _sections = new();
    private readonly HashSet<string> _titles = new(StringComparer.Ordinal);

    public static string Write()
    {
        var page = new TopologyReference();
        page._sections.Enqueue(("Cluster", FormSchema.Root));
        while (page._sections.TryDequeue(out var section))
            page.Section(section.Title, section.Schema);
        return page._text.ToString();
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
            Table($"## {title}", common);
            return;
        }

        Table($"## {title}\n\nThe required field `kind` selects one of the kinds below. These fields apply to all of them.", common);
        foreach (var (kind, rows) in kinds.Keys.Zip(tables))
            Table($"### {title}: `{kind}`", rows.Except(common, StringComparer.Ordinal));
    }

    private void Table(string heading, IEnumerable<string> rows) =>
        _text.Append('\n').Append(heading)
            .Append("\n\n| Field | Type | Default | Description |\n|---|---|---|---|\n").AppendJoin("", rows);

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
        return $"| `{field.Name}` | {type} | {(field.Required ? "required" : Default(field, value))} | {field.Help} |\n";
    }

    private static string Default(FormField field, JsonNode? value) => value switch
    {
        JsonValue scalar => $"`{(scalar.GetValueKind() is JsonValueKind.String ? (string?)scalar : scalar.ToJsonString())}`",
        JsonArray { Count: > 0 } words when field.Kind is FieldKind.Words => $"`[{string.Join(", ", words.Select(w => (string?)w))}]`",
        _ => "",
    };

    /// <summary>A part that occurs in several places, such as a health check, gets one section.</summary>
    private string Link(FormField field)
    {
        var name = field.Kind is FieldKind.Parts ? FormSchema.Title(field.Inner!) : field.Label;
        if (field.Name == "clientCheck")
            name = "check";
        if (_titles.Add(name))
            _sections.Enqueue((char.ToUpperInvariant(name[0]) + name[1..], field.Inner!));
        return $"[{name}](#{name.Replace(' ', '-')})";
    }
}
