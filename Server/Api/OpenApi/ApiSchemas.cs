using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.Extensions.Options;
using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace ClusterPortal.Server.Api.OpenApi;

/// <summary>Completes the schemas from the serializer's model, from which <see cref="TopologySchema"/> is made too.</summary>
internal sealed class ApiSchemas(IOptions<JsonOptions> json) : IDocumentFilter
{
    private const string Keyed = "keyed";

    public void Apply(OpenApiDocument swaggerDoc, DocumentFilterContext context)
    {
        var endpoints = context.ApiDescriptions.ToList();
        var requests = Reached(endpoints.SelectMany(e => e.ParameterDescriptions).Select(p => p.Type));
        var responses = Reached(endpoints.SelectMany(e => e.SupportedResponseTypes).Select(r => r.Type).Append(typeof(ProblemDetails)));
        var types = requests.Union(responses).Where(t => t.Kind is JsonTypeInfoKind.Object || t.Type.IsEnum).ToList();
        var schemas = context.SchemaRepository.Schemas;
        foreach (var type in types)
        {
            context.SchemaGenerator.GenerateSchema(type.Type, context.SchemaRepository);
            var schema = (OpenApiSchema)schemas[type.Type.Name];
            Describe(schema, type);
            if (requests.Contains(type) && type.Type is { IsEnum: false, IsAbstract: false })
                AddDefaults(schema, type);
        }

        foreach (var type in types.Where(t => t.PolymorphismOptions is not null))
            Alternatives.DeriveKinds(type, schemas);
        Alternatives.UniteResults(swaggerDoc, schemas);
        var problem = (OpenApiSchema)schemas[nameof(ProblemDetails)];
        (problem.AdditionalPropertiesAllowed, problem.AdditionalProperties) = (true, new OpenApiSchema()); // RFC 9457, 3.2
    }

    private HashSet<JsonTypeInfo> Reached(IEnumerable<Type?> roots)
    {
        var (found, open) = (new HashSet<JsonTypeInfo>(), new Queue<Type?>(roots));
        while (open.TryDequeue(out var next))
        {
            if (next is null || next == typeof(void))
                continue;
            var type = json.Value.SerializerOptions.GetTypeInfo(Nullable.GetUnderlyingType(next) ?? next);
            if (!found.Add(type))
                continue;
            var kinds = type.PolymorphismOptions?.DerivedTypes.Select(kind => kind.DerivedType) ?? [];
            foreach (var inner in Fields(type).Select(field => field.PropertyType).Concat(kinds).Append(type.ElementType))
                open.Enqueue(inner);
        }

        return found;
    }

    private static IEnumerable<JsonPropertyInfo> Fields(JsonTypeInfo type) => type.Properties.Where(field => field.Get is not null);

    private static void Describe(OpenApiSchema schema, JsonTypeInfo type)
    {
        schema.Description = DocComments.Of(type.Type);
        foreach (var field in Fields(type))
        {
            var described = schema.Properties![field.Name];
            // Otherwise a generated client cannot leave it unset, and sends the first word.
            if (Nullable.GetUnderlyingType(field.PropertyType) is { IsEnum: true })
                described = Alternatives.OrNull(described);
            if (described is OpenApiSchema { Items: OpenApiSchemaReference entry } list && MayHoldNull(field))
                list.Items = Alternatives.OrNull(entry);
            described.Description = field.Name.StartsWith(Keyed, StringComparison.Ordinal)
                ? $"The message keys and arguments of `{JsonNamingPolicy.CamelCase.ConvertName(field.Name[Keyed.Length..])}`, "
                    + "which do not depend on the wording."
                : TopologySchema.DescriptionOf(field) ?? DocComments.Of((MemberInfo)field.AttributeProvider!);
            schema.Properties[field.Name] = described;
        }
    }

    private static bool MayHoldNull(JsonPropertyInfo list) => new NullabilityInfoContext().Create((PropertyInfo)list.AttributeProvider!)
        .GenericTypeArguments is [{ ReadState: NullabilityState.Nullable }];

    private static void AddDefaults(OpenApiSchema schema, JsonTypeInfo type)
    {
        schema.Required = new SortedSet<string>(Fields(type).Where(FieldDefaults.IsRequired).Select(f => f.Name), StringComparer.Ordinal);
        foreach (var (name, value) in FieldDefaults.Of(type))
            SetDefault(schema.Properties![name], value);
    }

    private static void SetDefault(IOpenApiSchema field, JsonNode value)
    {
        if (field is OpenApiSchemaReference reference)
            reference.Default = value;
        else
            ((OpenApiSchema)field).Default = value;
    }
}
