using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// Compares a JSON document with the model it should have and lists the first hundred differences, where a deserializer would stop at the
/// first.
/// </summary>
internal sealed class DocumentShape(List<SecretReference>? references)
{
    private readonly List<ValidationProblem> _problems = [];
    private readonly Dictionary<JsonTypeInfo, Layout> _layouts = [];
    private readonly Dictionary<Type, IReadOnlyList<string>> _words = [];

    /// <summary>The way to the current value. It becomes a pointer only for a problem, because most documents have none.</summary>
    private readonly List<(string? Name, int Index)> _path = [];

    /// <param name="references">Collects the secret references; without it they are problems.</param>
    public static IReadOnlyList<ValidationProblem> Check(JsonElement root, JsonTypeInfo model, List<SecretReference>? references = null)
    {
        var shape = new DocumentShape(references);
        shape.Value(root, model, nullable: false);
        return shape._problems;
    }

    private bool Full => _problems.Count >= ProblemLimits.Most;

    private string Pointer => _path.Aggregate("", (at, step) =>
        step.Name is null ? JsonPointer.Append(at, step.Index) : JsonPointer.Append(at, ProblemLimits.Shortened(step.Name)));

    private Sentence Name => _path.Count == 0 ? (Sentence)$"The document" : $"{Pointer}";

    /// <param name="member">The problem is about this member of the current value.</param>
    private void Add(string code, Sentence message, string? member = null)
    {
        if (!Full)
            _problems.Add(ProblemLimits.Shortened(
                ValidationProblem.Of(member is null ? Pointer : JsonPointer.Append(Pointer, member), code, message)));
    }

    private void Below((string? Name, int Index) step, JsonElement element, JsonTypeInfo model, bool nullable)
    {
        _path.Add(step);
        Value(element, model, nullable);
        _path.RemoveAt(_path.Count - 1);
    }

    private void Value(JsonElement element, JsonTypeInfo model, bool nullable)
    {
        switch (model.Kind, element.ValueKind)
        {
            case (_, JsonValueKind.Null):
                if (!nullable)
                    Add("null", $"{Name} may not be null; leave it out to have its default.");
                break;
            case (JsonTypeInfoKind.Object, JsonValueKind.Object):
                Object(element, model);
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                var (i, entry) = (0, Info(model, model.ElementType!));
                foreach (var item in element.EnumerateArray().TakeWhile(_ => !Full))
                    Below((null, i++), item, entry, nullable: false);
                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object):
                var seen = new HashSet<string>(StringComparer.Ordinal);
                foreach (var property in element.EnumerateObject().TakeWhile(_ => !Full))
                {
                    if (seen.Add(property.Name))
                        Below((property.Name, 0), property.Value, Info(model, model.ElementType!), nullable: false);
                    else
                        Twice(property.Name);
                }

                break;
            case (JsonTypeInfoKind.None, _):
                Scalar(element, model);
                break;
            case (JsonTypeInfoKind.Object, _):
                Add("wrong-type", WithForm($"{Name} must be {(Sentence)$"an object"}; it is {Shown(element)}.", model.Type, element));
                break;
            default:
                WrongType(model.Kind is JsonTypeInfoKind.Enumerable ? (Sentence)$"a list" : $"an object", element);
                break;
        }
    }

    private void Object(JsonElement element, JsonTypeInfo model)
    {
        if (model.PolymorphismOptions is { } polymorphism)
        {
            var kind = element.TryGetProperty(polymorphism.TypeDiscriminatorPropertyName, out var word) && word.ValueKind is JsonValueKind.String ? word.GetString() : null;
            var derived = polymorphism.DerivedTypes.FirstOrDefault(d => d.TypeDiscriminator is string s && s == kind);
            if (derived.DerivedType is null)
            {
                var words = string.Join(", ", polymorphism.DerivedTypes.Select(d => d.TypeDiscriminator));
                Add("unknown-word", $"kind must be one of {words}.", polymorphism.TypeDiscriminatorPropertyName);
                return;
            }
            Members(element, Info(model, derived.DerivedType), polymorphism.TypeDiscriminatorPropertyName);
            return;
        }
        Members(element, model, discriminator: null);
    }

    private void Members(JsonElement element, JsonTypeInfo model, string? discriminator)
    {
        if (!_layouts.TryGetValue(model, out var layout))
            _layouts[model] = layout = new Layout(model);
        Span<bool> seen = stackalloc bool[layout.Members.Count + 1]; // the last is the discriminator's
        foreach (var property in element.EnumerateObject())
        {
            if (Full)
                return;
            var name = property.Name;
            var isMember = layout.Members.TryGetValue(name, out var member);
            if (!isMember && name != discriminator)
            {
                Add("unknown-property", $"There is no property {name} here. {Known(model, name)}", name);
                continue;
            }

            ref var isSeen = ref seen[isMember ? member.Place : layout.Members.Count];
            if (isSeen)
                Twice(name);
            else if (property.Value.ValueKind is JsonValueKind.Null && layout.Required.Contains(name) && !member.Property.IsSetNullable)
                Add("null", $"{name} needs a value.", name);
            else if (isMember)
                Below((name, 0), property.Value, Info(model, member.Property.PropertyType), member.Property.IsSetNullable);
            isSeen = true;
        }

        foreach (var name in layout.Required)
        {
            if (!seen[layout.Members[name].Place])
                Add("required", $"{Name} needs the property {name}.", name);
        }
    }

    private void Twice(string name) => Add("duplicate-property", $"{name} is given twice.", name);

    private void Scalar(JsonElement element, JsonTypeInfo model)
    {
        var (type, kind) = (model.Type.IsGenericType ? Nullable.GetUnderlyingType(model.Type)! : model.Type, element.ValueKind);
        if (type.IsEnum)
        {
            if (!_words.TryGetValue(type, out var words))
                _words[type] = words = Words(type, model.Options);
            if (kind is not JsonValueKind.String || !words.Contains(element.GetString(), StringComparer.Ordinal))
                Add("unknown-word", WithForm($"{Name} must be one of {string.Join(", ", words)}; it is {Shown(element)}.", type, element));
            return;
        }

        var wanted = Type.GetTypeCode(type) switch
        {
            TypeCode.String => kind is JsonValueKind.String ? null : (Sentence)$"text",
            TypeCode.Boolean => kind is JsonValueKind.True or JsonValueKind.False ? null : (Sentence)$"true or false",
            TypeCode.Int32 => kind is JsonValueKind.Number && element.TryGetInt32(out _) ? null : (Sentence)$"a whole number",
            TypeCode.Int64 => kind is JsonValueKind.Number && element.TryGetInt64(out _) ? null : (Sentence)$"a whole number",
            _ => throw new NotSupportedException($"The model has a {type} at {Pointer}, which this check does not know."),
        };
        if (wanted is null)
            return;
        if (type == typeof(string) && kind is JsonValueKind.Object && IsReference(element))
            return;
        if (kind is JsonValueKind.String && FieldAdvice.Duration(element.GetString()!, _path[^1].Name ?? "") is { } number)
            Add("wrong-type", $"{Name} takes no unit; write {number} instead of {Shown(element)}.");
        else
            WrongType(wanted, element);
    }

    private bool IsReference(JsonElement element)
    {
        // A shortened pointer would not lead back to the value.
        if (_path.Exists(step => step.Name is { } name && ProblemLimits.Shortened(name) != name)
            || SecretReference.Of(element, Pointer) is not { } reference)
        {
            return false;
        }

        if (references is null)
            Add("wrong-type", $"{Name} refers to a secret, which only the CLI reads. Use clusterportal apply, or enter the value.");
        references?.Add(reference);
        return true;
    }

    /// <summary>The words that an enum is written as, from the serializer itself: attributes may be trimmed away.</summary>
    public static IReadOnlyList<string> Words(Type type, JsonSerializerOptions options) =>
        [.. Enum.GetValuesAsUnderlyingType(type).Cast<object>().Select(v => JsonSerializer.Serialize(Enum.ToObject(type, v), options.GetTypeInfo(type)).Trim('"'))];

    private void WrongType(Sentence what, JsonElement element) => Add("wrong-type", $"{Name} must be {what}; it is {Shown(element)}.");

    private static Sentence WithForm(Sentence refusal, Type type, JsonElement element) =>
        FieldAdvice.Form(type, element.ToString()) is { } form ? Sentence.Join([refusal, (Sentence)$"Did you mean {form}?"]) : refusal;

    private static JsonTypeInfo Info(JsonTypeInfo parent, Type type) => parent.Options.GetTypeInfo(type);

    private static Sentence Known(JsonTypeInfo model, string typed)
    {
        List<string> fields = [.. model.Properties.Where(p => p.Get is not null).Select(p => p.Name)];
        return FieldAdvice.Name(typed, fields) is { } meant
            ? (Sentence)$"Did you mean {meant}?"
            : $"Valid values: {string.Join(", ", fields)}.";
    }

    private static Sentence Shown(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => $"an object",
        JsonValueKind.Array => $"a list",
        _ => $"{ProblemLimits.Shortened(element.GetRawText(), 40)}",
    };

    private sealed class Layout(JsonTypeInfo model)
    {
        public Dictionary<string, (int Place, JsonPropertyInfo Property)> Members { get; } =
            model.Properties.Index().ToDictionary(p => p.Item.Name, p => p, StringComparer.Ordinal);

        public string[] Required { get; } =
        [
            .. model.Properties.Where(p => p.Set is not null || p.AssociatedParameter is not null)
                .Where(p => p.IsRequired || p.AssociatedParameter is { HasDefaultValue: false, IsMemberInitializer: false })
                .Select(p => p.Name).Order(StringComparer.Ordinal),
        ];
    }
}
