using System.Text.Json.Nodes;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>A node, group, resource, condition, service or real server. It goes by name, to be found again in a newer revision.</summary>
/// <param name="List">The topology's list that holds it.</param>
/// <param name="Name">Of a real server: address:port.</param>
/// <param name="Owner">The group of a resource or condition, or the service of a real server.</param>
public sealed record TopologyPart(string List, string Name, TopologyPart? Owner = null)
{
    public static TopologyPart Node(string name) => new("nodes", name);

    public static TopologyPart Group(string name) => new("groups", name);

    public static TopologyPart Resource(string group, string name) => new("resources", name, Group(group));

    public static TopologyPart Condition(string group, string name) => new("conditions", name, Group(group));

    public static TopologyPart Service(string name) => new("virtualServices", name);

    public static TopologyPart Server(string service, string remote) => new("realServers", remote, Service(service));

    /// <summary>Its object in the topology's JSON.</summary>
    /// <exception cref="KeyNotFoundException">The topology has no such part.</exception>
    public JsonObject In(JsonObject document) => Find(document) ?? throw new KeyNotFoundException($"{List} has no {Name}.");

    public JsonObject In(ClusterTopology topology) => In(DocumentEditor.Of(topology));

    /// <summary>The document with one field of the part set. Null if the topology has no such part.</summary>
    public string? With(ClusterTopology topology, string field, JsonNode value)
    {
        var document = DocumentEditor.Of(topology);
        if (Find(document) is not { } part)
            return null;
        part[field] = value;
        return DocumentEditor.Text(document);
    }

    public void RemoveFrom(JsonObject document)
    {
        var part = In(document);
        if (List == "nodes")
            NodeEdits.Remove(document, part);
        else
            part.Parent!.AsArray().Remove(part);
    }

    private JsonObject? Find(JsonObject document)
    {
        var owner = Owner is null ? document : Owner.Find(document);
        return (owner?[List] as JsonArray)?.OfType<JsonObject>().FirstOrDefault(entry => Name == NameOf(entry, owner!));
    }

    private string? NameOf(JsonObject entry, JsonObject owner)
    {
        if (List != "realServers")
            return (string?)entry["name"];
        var ownPort = (int)entry["port"]!;
        return ServiceRows.Endpoint((string)entry["address"]!, ownPort > 0 ? ownPort : (int)owner["port"]!);
    }
}
