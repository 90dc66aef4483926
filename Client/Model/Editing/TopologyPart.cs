using System.Text.Json.Nodes;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>A node, group, resource, service or real server. It goes by name, so that it is found again in a newer revision.</summary>
/// <param name="List">The topology's list that holds it.</param>
/// <param name="Name">Of a real server: address:port.</param>
/// <param name="Owner">The group of a resource, or the service of a real server.</param>
public sealed record TopologyPart(string List, string Name, TopologyPart? Owner = null)
{
    private static readonly JsonObject ServiceSchema = WithoutServers(FormSchema.Entry("virtualServices").DeepClone().AsObject());

    public JsonObject Schema =>
        List == "virtualServices" ? ServiceSchema : Owner is null ? FormSchema.Entry(List) : FormSchema.Entry(Owner.List, List);

    public static TopologyPart Node(string name) => new("nodes", name);

    public static TopologyPart Group(string name) => new("groups", name);

    public static TopologyPart Resource(string group, string name) => new("resources", name, Group(group));

    public static TopologyPart Service(string name) => new("virtualServices", name);

    public static TopologyPart Server(string service, string remote) => new("realServers", remote, Service(service));

    /// <summary>Its object in the topology's JSON. Null, here and below, if the topology has no such part.</summary>
    public JsonObject? In(ClusterTopology topology)
    {
        var owner = Owner is null ? DocumentEditor.Read(CanonicalJson.Write(topology)) : Owner.In(topology);
        return (owner?[List] as JsonArray)?.OfType<JsonObject>().FirstOrDefault(entry => Name == NameOf(entry));

        string? NameOf(JsonObject entry) => List != "realServers" ? (string?)entry["name"]
            : ServiceRows.Endpoint((string)entry["address"]!, (int?)entry["port"] is > 0 and var port ? port : (int?)owner!["port"] ?? 0);
    }

    /// <summary>The document with one field of the part set.</summary>
    public string? With(ClusterTopology topology, string field, JsonNode value) => Edited(topology, [], new() { [field] = value });

    /// <summary>The document with the fields that the user has changed. What others have changed in other fields stays.</summary>
    public string? Edited(ClusterTopology topology, JsonObject opened, JsonObject typed)
    {
        if (In(topology) is not { } part)
            return null;
        foreach (var (field, _) in opened.Concat(typed).Where(field => !JsonNode.DeepEquals(opened[field.Key], typed[field.Key])))
            DocumentEditor.Set(part, JsonPointer.Append("", field), typed[field]?.DeepClone());
        return DocumentEditor.Text(part.Root.AsObject());
    }

    public string? RemovedFrom(ClusterTopology topology)
    {
        if (In(List == "nodes" ? NodeMentions.Without(topology, Name) : topology) is not { Parent: JsonArray list } part)
            return null;
        list.Remove(part);
        return DocumentEditor.Text(list.Root.AsObject());
    }

    /// <summary>A service may have thousands of real servers, and each has its own button.</summary>
    private static JsonObject WithoutServers(JsonObject schema)
    {
        schema["properties"]!.AsObject().Remove("realServers");
        return schema;
    }
}
