using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>The differences of two documents, in the order of the model. Entries of lists are matched by what names them, secrets are blotted out.</summary>
public static class TopologyDiff
{
    /// <summary>What a secret is shown as.</summary>
    public const string Blot = "***";

    /// <param name="before">Null: there was none, everything is added.</param>
    /// <param name="after">What it becomes.</param>
    public static IReadOnlyList<TopologyChange> Compute(ClusterTopology? before, ClusterTopology after) =>
        Compute(before, after, marks: []);

    /// <param name="marks">Of other revisions. These parameters are hidden as well.</param>
    public static IReadOnlyList<TopologyChange> Compute(ClusterTopology? before, ClusterTopology after, IEnumerable<SecretMark> marks)
    {
        if (before is not null)
            (before, after) = WithoutEqualServices(before, after);
        var changes = new List<TopologyChange>();
        var nothing = JsonElement.Parse("{}");
        Objects("", before is null ? new(nothing, nothing) : Value.Of(before, after, marks), Value.Of(after, before, marks), changes);
        return changes;
    }

    /// <summary>What names each entry; one that is named twice, or not at all, goes by its place.</summary>
    public static List<string> Keys(JsonArray list)
    {
        return Unique(list.Select(entry => Key(field => entry!.AsObject()[field]?.ToString())));
    }

    /// <summary>Services are most of a large document. Leaving out those that are equal and in the same place saves writing them.</summary>
    private static (ClusterTopology, ClusterTopology) WithoutEqualServices(ClusterTopology before, ClusterTopology after)
    {
        var (old, now) = (before.VirtualServices, after.VirtualServices);
        if (!old.Select(s => s.Name).SequenceEqual(now.Select(s => s.Name), StringComparer.Ordinal)
            || now.DistinctBy(s => s.Name, StringComparer.Ordinal).Count() < now.Count)
            return (before, after);
        var changed = old.Zip(now).Where(pair => !Bytes(pair.First).AsSpan().SequenceEqual(Bytes(pair.Second))).ToList();
        return (before with { VirtualServices = [.. changed.Select(pair => pair.First)] },
            after with { VirtualServices = [.. changed.Select(pair => pair.Second)] });

        static byte[] Bytes(VirtualService service) => JsonSerializer.SerializeToUtf8Bytes(service, ContractJson.Default.VirtualService);
    }

    private static void Objects(string pointer, Value before, Value after, List<TopologyChange> changes) =>
        Entries(pointer, before.Members(), after.Members(), changes);

    private static void Values(string pointer, Value before, Value after, List<TopologyChange> changes)
    {
        if (before.Real.ValueKind is JsonValueKind.Object && after.Real.ValueKind is JsonValueKind.Object)
            Objects(pointer, before, after, changes);
        else if (before.IsListOfObjects && after.IsListOfObjects)
            Lists(pointer, before.Entries(), after.Entries(), changes);
        else
            changes.Add(new TopologyChange(pointer, "changed", before.Text, after.Text));
    }

    private static void Lists(
        string pointer, OrderedDictionary<string, Value> before, OrderedDictionary<string, Value> after, List<TopologyChange> changes)
    {
        Entries(pointer, before, after, changes);
        // The order of resources is the order they start in.
        var (kept, keptNow) = (before.Keys.Where(after.ContainsKey).ToList(), after.Keys.Where(before.ContainsKey).ToList());
        if (!kept.SequenceEqual(keptNow, StringComparer.Ordinal))
            changes.Add(new TopologyChange(pointer, "changed", "order: " + string.Join(", ", kept), "order: " + string.Join(", ", keptNow)));
    }

    private static void Entries(
        string pointer, OrderedDictionary<string, Value> before, OrderedDictionary<string, Value> after, List<TopologyChange> changes)
    {
        foreach (var (key, old) in before)
        {
            if (!after.TryGetValue(key, out var now))
                changes.Add(new TopologyChange(Below(pointer, key), "removed", old.Text, null));
            else if (!JsonMarshal.GetRawUtf8Value(old.Real).SequenceEqual(JsonMarshal.GetRawUtf8Value(now.Real)))
                Values(Below(pointer, key), old, now, changes);
        }

        foreach (var (key, now) in after.Where(entry => !before.ContainsKey(entry.Key)))
            changes.Add(new TopologyChange(Below(pointer, key), "added", null, now.Text));
    }

    /// <summary>A plan is also made of documents that break the rules, where a name may have megabytes.</summary>
    private static string Below(string pointer, string key) => JsonPointer.Append(pointer, ProblemLimits.Shortened(key));

    private static List<string> Unique(IEnumerable<string?> keys)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        var unique = new List<string>();
        foreach (var (i, key) in keys.Index())
        {
            var name = string.IsNullOrEmpty(key) ? $"#{i}" : key;
            while (!seen.Add(name))
                name += $"#{i}";
            unique.Add(name);
        }

        return unique;
    }

    private static string? Key(Func<string, string?> field)
    {
        // Of a node: its address on a path. Of a service: a real server. Of a group: preferences and constraints.
        return field("name") ?? field("path")
            ?? (field("address") is { } address ? $"{address}:{field("port") ?? "0"}" : null)
            ?? field("node")
            ?? (field("group") is { } group ? $"{field("kind")} {group}" : null);
    }

    /// <summary>A part of a document, and the same part with its secrets hidden. The first is compared, the second is shown.</summary>
    private readonly record struct Value(JsonElement Real, JsonElement Shown)
    {
        public string Text => Shown.ValueKind is JsonValueKind.String ? Shown.GetString()! : Shown.GetRawText();

        public bool IsListOfObjects =>
            Real.ValueKind is JsonValueKind.Array && Real.EnumerateArray().All(entry => entry.ValueKind is JsonValueKind.Object);

        public static Value Of(ClusterTopology topology, ClusterTopology? other, IEnumerable<SecretMark> marks) => new(
            CanonicalJson.ToElement(topology), CanonicalJson.ToElement(Secrets.Hide(topology, other, SecretMark.AddTo(topology, marks))));

        public OrderedDictionary<string, Value> Members() => new(
            Real.EnumerateObject().Zip(Shown.EnumerateObject(),
                (real, shown) => KeyValuePair.Create(real.Name, new Value(real.Value, shown.Value))),
            StringComparer.Ordinal);

        public OrderedDictionary<string, Value> Entries()
        {
            var entries = Real.EnumerateArray().Zip(Shown.EnumerateArray(), (real, shown) => new Value(real, shown)).ToList();
            var keys = Unique(entries.Select(e => Key(field => e.Shown.TryGetProperty(field, out var value) ? value.ToString() : null)));
            return new(keys.Zip(entries, KeyValuePair.Create), StringComparer.Ordinal);
        }
    }
}
