using System.Collections;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace ClusterPortal.Server.Api;

/// <summary>Rules for every list in a JSON request, so that no handler meets a null entry or a million of them.</summary>
public static class RequestLists
{
    public const int MostEntries = 10_000;

    internal static readonly string Rule = $"A list has at most {MostEntries} entries, and none of them is null.";

    /// <summary>A modifier for the serializer's contracts.</summary>
    public static void Limit(JsonTypeInfo type)
    {
        if (type.Kind is not JsonTypeInfoKind.Object)
            return;
        var lists = type.Properties.Where(p => p.Get is not null && p.PropertyType != typeof(string) && p.PropertyType != typeof(byte[])
            && typeof(IEnumerable).IsAssignableFrom(p.PropertyType)).ToList();
        if (lists.Count == 0)
            return;
        type.OnDeserialized += value =>
        {
            if (lists.Select(p => p.Get!(value)).OfType<IEnumerable>()
                .Any(list => list.Cast<object?>().Index().Any(entry => entry.Item is null || entry.Index == MostEntries)))
                throw new JsonException(Rule);
        };
    }
}
