using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>Describes values that have one of several types, so that languages with and without union types can use them.</summary>
internal static class Alternatives
{
    public static OpenApiSchema OrNull(IOpenApiSchema type) => new() { OneOf = [type, new OpenApiSchema { Type = JsonSchemaType.Null }] };

    /// <summary>Each kind inherits the fields that all kinds have with the same default.</summary>
    public static void DeriveKinds(JsonTypeInfo type, Dictionary<string, IOpenApiSchema> schemas)
    {
        var (name, field) = (type.Type.Name, type.PolymorphismOptions!.TypeDiscriminatorPropertyName);
        var ids = type.PolymorphismOptions.DerivedTypes
            .ToDictionary(kind => (string)kind.TypeDiscriminator!, kind => kind.DerivedType.Name, StringComparer.Ordinal);
        var (parent, first) = ((OpenApiSchema)schemas[name], schemas[ids.Values.First()].Properties!);
        parent.Properties = parent.Properties!.Keys
            .Where(key => ids.Values.All(id => JsonNode.DeepEquals(schemas[id].Properties![key].Default, first[key].Default)))
            .ToDictionary(key => key, key => first[key], StringComparer.Ordinal);
        parent.Properties[field] =
            new OpenApiSchema { Type = JsonSchemaType.String, Description = $"Selects the other fields: {string.Join(", ", ids.Keys)}." };
        parent.Required!.Add(field);
        parent.AdditionalPropertiesAllowed = true;
        parent.Discriminator = new()
        {
            PropertyName = field,
            Mapping = ids.ToDictionary(kind => kind.Key, kind => new OpenApiSchemaReference(kind.Value), StringComparer.Ordinal),
        };
        foreach (var list in schemas.Values.SelectMany(schema => schema.Properties?.Values ?? []).OfType<OpenApiSchema>())
        {
            if (IdOf(list.Items) == name)
                list.Items = Choice(name, ids.Values);
        }

        foreach (var (word, id) in ids)
        {
            var kind = (OpenApiSchema)schemas[id];
            kind.AllOf = [new OpenApiSchemaReference(name)];
            kind.Properties = kind.Properties!.Where(own => !parent.Properties.ContainsKey(own.Key)).ToDictionary(StringComparer.Ordinal);
            kind.Required!.ExceptWith(parent.Required);
            // "No other kind". As a plain property, NSwag would write it beside the discriminator, and fail.
            var other = new OpenApiSchema { Not = new OpenApiSchema { Type = JsonSchemaType.String, Enum = [word] } };
            kind.Not = new OpenApiSchema
            {
                Properties = new Dictionary<string, IOpenApiSchema>(StringComparer.Ordinal) { [field] = other },
            };
            (kind.AdditionalPropertiesAllowed, kind.UnevaluatedProperties) = (true, false);
        }
    }

    /// <summary>A generated method has one return type, so an operation with several results gets a type with the fields of all.</summary>
    public static void UniteResults(OpenApiDocument document, Dictionary<string, IOpenApiSchema> schemas)
    {
        foreach (var operation in document.Paths.Values.SelectMany(path => path.Operations!.Values))
        {
            var results = operation.Responses!.Where(response => response.Key.StartsWith('2'))
                .SelectMany(response => response.Value.Content?.Where(content => content.Key == "application/json") ?? [])
                .Select(content => content.Value).Cast<OpenApiMediaType>().ToList();
            var ids = results.SelectMany(IdsOf).Distinct(StringComparer.Ordinal).OrderDescending(StringComparer.Ordinal).ToList();
            if (ids.Count < 2)
                continue;
            var name = string.Join("Or", ids);
            schemas.TryAdd(name, United(ids, schemas));
            foreach (var result in results)
                result.Schema = Choice(name, IdsOf(result));
        }
    }

    /// <summary>
    /// Both keywords must hold. NSwag takes the first entry of oneOf as the class, and ignores anyOf. Validators and TypeScript get the
    /// exact types from anyOf.
    /// </summary>
    private static OpenApiSchema Choice(string common, IEnumerable<string> exact) =>
        new() { OneOf = [new OpenApiSchemaReference(common)], AnyOf = [.. exact.Select(id => new OpenApiSchemaReference(id))] };

    private static OpenApiSchema United(List<string> ids, Dictionary<string, IOpenApiSchema> schemas)
    {
        var fields = new Dictionary<string, IOpenApiSchema>(StringComparer.Ordinal);
        foreach (var name in ids.SelectMany(id => schemas[id].Properties!.Keys).Distinct(StringComparer.Ordinal))
        {
            var owners = ids.FindAll(id => schemas[id].Properties!.ContainsKey(name));
            var all = owners.ConvertAll(id => schemas[id].Properties![name]);
            var isAlike = all.Select(f => (f.Type | JsonSchemaType.Null, f.Format, IdOf(f), IdOf(f.Items))).Distinct().Count() == 1;
            var field = !isAlike ? new OpenApiSchema()
                : IdOf(all[0]) is { } id ? OrNull(new OpenApiSchemaReference(id))
                : (OpenApiSchema)all[0].CreateShallowCopy();
            field.Type |= JsonSchemaType.Null; // so that a client does not show an absent number as 0
            field.Description = string.Join(' ', owners.Zip(all, (owner, own) => $"{owner}: {own.Description}"));
            fields[name] = field;
        }

        return new()
        {
            Type = JsonSchemaType.Object,
            Description = $"The fields of {string.Join(" and ", ids)}. A response has those of only one of them.",
            Properties = fields,
            AdditionalPropertiesAllowed = false,
        };
    }

    private static IEnumerable<string> IdsOf(OpenApiMediaType result) =>
        (result.Schema is OpenApiSchema { AnyOf: { } several } ? several : [result.Schema!]).Select(IdOf).OfType<string>();

    private static string? IdOf(IOpenApiSchema? schema) => (schema as OpenApiSchemaReference)?.Reference.Id;
}
