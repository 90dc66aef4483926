using System.Globalization;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>Where in the document a change lies, in the document's own words.</summary>
public static class ChangePlace
{
    /// <summary><c>/virtualServices/http/realServers/10.0.0.1:80/weight</c> as "virtual service" http, "real server" 10.0.0.1:80, "weight".</summary>
    /// <param name="pointer">List entries by name, as in <see cref="Shared.Contracts.TopologyChange"/>.</param>
    public static IReadOnlyList<PlacePart> Of(string pointer)
    {
        var parts = new List<PlacePart>();
        var schema = FormSchema.Root;
        FormField? list = null;
        foreach (var token in pointer.Split('/').Skip(1).Select(DocumentEditor.Token))
        {
            if (list is not null)
            {
                parts.Add(new PlacePart(FormSchema.Title(list.Inner!), token));
                (schema, list) = (list.Inner!, null);
                continue;
            }

            var field = FormSchema.Known(schema).FirstOrDefault(f => f.Name == token);
            if (field?.Kind == FieldKind.Parts)
                list = field;
            else
                parts.Add(new PlacePart(field?.Label ?? token, null));
            schema = field?.Inner ?? schema;
        }

        if (list is not null)
            parts.Add(new PlacePart(list.Label, null));
        return parts;
    }

    /// <summary>Replaces the indexes of a problem's pointer by the entries' names, or else by <c>#1</c>, <c>#2</c> and so on.</summary>
    public static string Named(string pointer, JsonNode? document)
    {
        var named = "";
        foreach (var token in pointer.Split('/').Skip(1))
        {
            document = DocumentEditor.At(document, "/" + token);
            if (!int.TryParse(token, NumberStyles.None, CultureInfo.InvariantCulture, out var index))
                named += "/" + token;
            else
                named = JsonPointer.Append(named, NameOf(document as JsonObject) is { Length: > 0 } name ? name : $"#{index + 1}");
        }

        return named;
    }

    private static string? NameOf(JsonObject? entry) =>
        (entry?["name"] ?? entry?["path"] ?? entry?["address"] ?? entry?["node"] ?? entry?["group"])?.ToString();
}

/// <param name="Term">In English, as the model says it; <see cref="Text.Terms"/> has the translation.</param>
/// <param name="Name">Which one, where there are several.</param>
public sealed record PlacePart(string Term, string? Name);
