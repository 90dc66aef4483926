using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using ClusterPortal.Shared.Ipvs;
using YamlDotNet.Core;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// Respells what people type in a topology as the strict reader expects it. The field decides what a scalar is, because YAML cannot tell
/// the text 200 from the number. Whatever has no single meaning stays as typed, for <see cref="DocumentShape"/> to report.
/// </summary>
internal sealed class YamlSpelling
{
    /// <summary>Begins a top-level key that only holds anchors, as in a Compose file.</summary>
    public const string Extension = "x-";

    /// <summary>The text fields that take one of a few words, although they are no enums.</summary>
    private static readonly Dictionary<(Type, string), IEnumerable<string>> Choices = new()
    {
        [(typeof(VirtualService), "scheduler")] = IpvsSchedulers.Names,
        [(typeof(VirtualService), "schedulerFlags")] = IpvsSchedulers.FlagNames,
        [(typeof(Persistence), "engine")] = ["sip"],
        [(typeof(HealthCheck), "service")] = CheckServices.Names,
        [(typeof(HealthCheck), "method")] = ["GET", "HEAD"],
        [(typeof(HealthCheck), "recordType")] = CheckServices.RecordTypes.Keys,
    };

    private readonly Dictionary<Type, IReadOnlyList<string>> _words = [];
    private readonly Dictionary<JsonTypeInfo, Dictionary<string, KnownField>> _fields = [];

    public static YamlValue Normalize(YamlValue document) => document is not YamlMapping root ? document : new YamlSpelling().Fields(
        root with { Members = [.. root.Members.Where(member => !member.Key.Text.StartsWith(Extension, StringComparison.Ordinal))] },
        CanonicalJson.Model);

    /// <summary>For a document that has no anchors to hold, so that a key with <see cref="Extension"/> is a mistake.</summary>
    public static YamlValue AsTopology(YamlValue document) => new YamlSpelling().Value(document, typeof(ClusterTopology));

    private static JsonTypeInfo Model(Type type) => CanonicalJson.Model.Options.GetTypeInfo(type);

    private YamlValue Value(YamlValue value, Type type, IEnumerable<string>? choices = null) => (value, Model(type)) switch
    {
        (YamlScalar scalar, { Kind: JsonTypeInfoKind.None }) when Yaml.Literal(scalar.Text, scalar.Style) != Yaml.Null =>
            Scalar(scalar, Nullable.GetUnderlyingType(type) ?? type, choices ?? []),
        (YamlScalar mode, var model) when type == typeof(Failback) && IsFailbackMode(mode.Text) =>
            Fields(new YamlMapping(mode.At, [(new(mode.At, "mode"), mode)], IsBlock: false), model),
        (YamlSequence list, { Kind: JsonTypeInfoKind.Enumerable, ElementType: { } entry }) =>
            list with { Items = [.. list.Items.Select(item => Value(item, entry, choices))] },
        (YamlMapping pairs, { Kind: JsonTypeInfoKind.Dictionary, ElementType: { } entry }) =>
            pairs with { Members = [.. pairs.Members.Select(pair => (pair.Key, Value(pair.Value, entry)))] },
        (YamlMapping fields, { Kind: JsonTypeInfoKind.Object } model) => Fields(fields, model),
        _ => value,
    };

    private YamlMapping Fields(YamlMapping fields, JsonTypeInfo model)
    {
        if (model.PolymorphismOptions is { } kinds && fields[kinds.TypeDiscriminatorPropertyName] is YamlScalar typed
            && kinds.DerivedTypes.FirstOrDefault(kind => Same($"{kind.TypeDiscriminator}", typed.Text))
                is { TypeDiscriminator: string word } derived)
        {
            (fields, model) = (With(fields, kinds.TypeDiscriminatorPropertyName, typed with { Text = word }), Model(derived.DerivedType));
        }

        if (model.Type == typeof(IpResource))
            fields = SplitPrefix(fields);
        // A YAML 1.1 tool reads the key on, and writes true.
        if (model.Type == typeof(NotifyHook) && fields["on"] is null)
            fields = fields with { Members = [.. fields.Members.Select(m => m.Key.Text is "true" ? (new(m.Key.At, "on"), m.Value) : m)] };
        return fields with { Members = [.. fields.Members.Select(member => (member.Key, Field(model, member.Key.Text, member.Value)))] };
    }

    private YamlValue Field(JsonTypeInfo model, string name, YamlValue value)
    {
        if (!_fields.TryGetValue(model, out var fields))
        {
            _fields[model] = fields = model.Properties.Where(field => field.Get is not null).ToDictionary(
                field => field.Name, field => new KnownField(field.PropertyType, Choices.GetValueOrDefault((model.Type, field.Name))),
                StringComparer.Ordinal);
        }

        return fields.TryGetValue(name, out var known) ? Value(value, known.Type, known.Words) : value;
    }

    private YamlScalar Scalar(YamlScalar typed, Type type, IEnumerable<string> choices)
    {
        var text = typed.Text;
        if (type == typeof(string))
            return new(typed.At, choices.FirstOrDefault(word => Same(word, text)) ?? text, ScalarStyle.DoubleQuoted);
        if (type == typeof(bool))
            return Truth(text) is { } truth ? new(typed.At, truth ? "true" : "false") : typed;
        if (!type.IsEnum)
            return long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out _) ? new(typed.At, text) : typed;
        if (!_words.TryGetValue(type, out var words))
            _words[type] = words = DocumentShape.Words(type, CanonicalJson.Model.Options);
        // A YAML 1.1 tool such as Ansible reads the word off and writes false.
        return words.FirstOrDefault(word => Same(word, text) || (Truth(word) is { } meant && meant == Truth(text))) is { } known
            ? new(typed.At, known, ScalarStyle.DoubleQuoted)
            : typed;
    }

    private static YamlMapping SplitPrefix(YamlMapping vip)
    {
        if (vip["address"] is not YamlScalar typed || typed.Text.Split('/', 2) is not [var address, { Length: > 0 and <= 3 } length]
            || !length.All(char.IsAsciiDigit))
        {
            return vip;
        }

        var split = With(vip, "address", typed with { Text = address });
        return vip["prefixLength"] switch
        {
            null => split with { Members = [.. split.Members, (new(typed.At, "prefixLength"), new YamlScalar(typed.At, length))] },
            YamlScalar given when given.Text == length => split,
            _ => vip,
        };
    }

    private static YamlMapping With(YamlMapping fields, string name, YamlValue value) =>
        fields with { Members = [.. fields.Members.Select(member => member.Key.Text == name ? (member.Key, value) : member)] };

    private static bool IsFailbackMode(string text) => Truth(text) is not null || Same("after", text);

    private static bool? Truth(string text) => text.ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "ON" => true,
        "FALSE" or "NO" or "OFF" => false,
        _ => null,
    };

    private static bool Same(string word, string typed) => word.Equals(typed, StringComparison.OrdinalIgnoreCase);

    private sealed record KnownField(Type Type, IEnumerable<string>? Words);
}
