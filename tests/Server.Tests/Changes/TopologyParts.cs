using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json.Serialization;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Changes;

/// <summary>The records of a topology and their fields. They are found by reflection, so that a new one cannot be forgotten.</summary>
internal static class TopologyParts
{
    private static readonly ConcurrentDictionary<Type, PropertyInfo[]> Fields = new();
    private static readonly ConcurrentDictionary<PropertyInfo, string> Names = new();

    public static string NameOf(PropertyInfo field) => Names.GetOrAdd(field, one => $"{one.DeclaringType!.Name}.{one.Name}");

    public static PropertyInfo[] FieldsOf(Type part) => Fields.GetOrAdd(part,
        type => [.. type.GetProperties().Where(field => field.CanWrite).OrderBy(field => field.Name, StringComparer.Ordinal)]);

    /// <summary>The fields of this type, of its kinds, and of all that it can contain.</summary>
    public static IEnumerable<string> Declared(Type type) => !IsPart(type) ? type.GenericTypeArguments.SelectMany(Declared)
        : FieldsOf(type).SelectMany(field => Declared(field.PropertyType).Append(NameOf(field)))
            .Concat(type.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false).SelectMany(kind => Declared(kind.DerivedType)));

    public static IEnumerable<object> In(object? value) => value is IEnumerable<object> list ? list.SelectMany(In)
        : value is null || !IsPart(value.GetType()) ? []
        : FieldsOf(value.GetType()).Where(field => !field.PropertyType.IsValueType && field.PropertyType != typeof(string))
            .SelectMany(field => In(field.GetValue(value))).Prepend(value);

    /// <summary>As a with expression.</summary>
    public static object With(object part, PropertyInfo field, object? value)
    {
        var copy = part.GetType().GetMethod("<Clone>$")!.Invoke(part, null)!;
        field.SetValue(copy, value);
        return copy;
    }

    /// <summary>The parts that do not contain the old one stay the same instances.</summary>
    public static ClusterTopology Replace(this ClusterTopology topology, object old, object next) =>
        (ClusterTopology)Replaced(topology, old, next);

    private static object Replaced(object part, object old, object next)
    {
        if (ReferenceEquals(part, old))
            return next;
        if (FieldsOf(part.GetType()).FirstOrDefault(f => In(f.GetValue(part)).Any(inner => ReferenceEquals(inner, old))) is not { } field)
            return part;
        return With(part, field, field.GetValue(part) is IEnumerable<object> list
            ? new ArrayList(list.Select(item => Replaced(item, old, next)).ToList()).ToArray(field.PropertyType.GenericTypeArguments[0])
            : Replaced(field.GetValue(part)!, old, next));
    }

    private static bool IsPart(Type type) => type.IsClass && type.Assembly == typeof(ClusterTopology).Assembly;
}
