using System.Collections;
using System.Text.Json.Nodes;

namespace ClusterPortal.Shared.Topology;

/// <summary>A topology's document without the fields that have their default. It reads back as the same topology.</summary>
public static class SparseJson
{
    public static string Write(ClusterTopology topology)
    {
        var root = JsonNode.Parse(CanonicalJson.Write(topology))!;
        var timing = root["timing"]!.DeepClone();
        Prune(root, topology, []);
        if (root["timing"] is JsonObject kept && TimingDefaults.Follow(topology.Timing, kept.ContainsKey) != topology.Timing)
            root["timing"] = timing;
        foreach (var (i, service) in topology.VirtualServices.Index().Where(one => !OmittedForwarding.UsesOnlyGate(one.Item)))
            SpellOutGate(root["virtualServices"]![i]!, service);
        return root.ToJsonString();
    }

    /// <summary>Beside another method, an omitted one may mean that method (<see cref="OmittedForwarding"/>).</summary>
    private static void SpellOutGate(JsonNode entry, VirtualService service)
    {
        foreach (var server in entry["realServers"]!.AsArray())
            server!["forwarding"] ??= "gate";
        if (service.Fallback is { } fallback && !OmittedForwarding.IsLoopback(fallback.Address))
            entry["fallback"]!["forwarding"] ??= "gate";
    }

    private static void Prune(JsonNode? node, object? value, Dictionary<Type, JsonObject> defaults)
    {
        if (node is JsonArray items && value is IEnumerable values)
        {
            foreach (var (item, of) in items.Zip(values.Cast<object?>()))
                Prune(item, of, defaults);
        }
        else if (node is JsonObject members && value is not (null or IEnumerable))
        {
            var type = CanonicalJson.Model.Options.GetTypeInfo(value.GetType());
            if (!defaults.TryGetValue(type.Type, out var unset))
                defaults[type.Type] = unset = FieldDefaults.Unset(type);
            foreach (var field in type.Properties.Where(field => members.ContainsKey(field.Name)))
            {
                var isNeeded = FieldDefaults.IsRequired(field) || ImpliedFields.MustBeWritten(value, field.Name);
                if (!isNeeded && JsonNode.DeepEquals(members[field.Name], unset[field.Name]))
                    members.Remove(field.Name);
                else
                    Prune(members[field.Name], field.Get?.Invoke(value), defaults);
            }
        }
    }
}
