using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>Adds a real server or a resource to a topology. Entries are JSON as typed, so that the plan reports mistakes in them.</summary>
public static class Additions
{
    /// <summary>Has the port, forwarding method and weight of the service's last real server.</summary>
    public static JsonObject BlankServer(VirtualService service)
    {
        ArgumentNullException.ThrowIfNull(service);
        var last = service.RealServers is [.., var sibling] ? sibling : new RealServer { Address = "" };
        var blank = last with { Name = null, Address = "", Weight = Math.Max(1, last.Weight), Check = null, Drain = false };
        var holder = new ClusterTopology { Name = "", VirtualServices = [new VirtualService { Name = "", RealServers = [blank] }] };
        return Json(holder)["virtualServices"]![0]!["realServers"]![0]!.DeepClone().AsObject();
    }

    /// <summary>Has the defaults of its kind filled in, so that the form shows them.</summary>
    public static JsonObject BlankResource(Group group, string kind, string name)
    {
        ArgumentNullException.ThrowIfNull(group);
        var blank = FormSchema.Blank(FormSchema.Entry("groups", "resources"), kind);
        (blank["name"], blank["clone"]) = (name, group.OnEveryMember);
        var holder = Json(new ClusterTopology { Name = "", Groups = [new Group { Name = "" }] });
        DocumentEditor.Set(holder, "/groups/0/resources/-", blank);
        return DocumentEditor.At(DocumentEditor.Read(DocumentEditor.Text(holder)), "/groups/0/resources/0")!.DeepClone().AsObject();
    }

    /// <summary>Null if there is no such service.</summary>
    public static string? WithServer(ClusterTopology topology, string service, JsonObject server) =>
        With(Json(topology), "/virtualServices", service, "realServers", server, "");

    /// <summary>Null if there is no such group, or no resource named <paramref name="before"/>.</summary>
    /// <param name="before">The resource that is to start next; empty to start the new one last.</param>
    public static string? WithResource(ClusterTopology topology, string group, JsonObject resource, string before)
    {
        ArgumentNullException.ThrowIfNull(topology);
        ArgumentNullException.ThrowIfNull(resource);
        if (resource["kind"]?.ToString() is "ip" or "director" && !topology.Nodes.Any(n => n.Roles.Contains(NodeRole.Director)))
        {
            // Only directors hold VIPs, which the user who adds a cluster's first VIP should not have to know.
            Node Promoted(Node node) =>
                node.Name == topology.Quorum.Witness ? node : node with { Roles = [NodeRole.Director, .. node.Roles] };
            topology = topology with { Nodes = [.. topology.Nodes.Select(Promoted)] };
        }

        return With(Json(topology), "/groups", group, "resources", resource, before);
    }

    private static string? With(JsonObject root, string list, string owner, string field, JsonObject entry, string before)
    {
        if (DocumentEditor.Named(root, list, owner) is not { } pointer || DocumentEditor.At(root, pointer)![field] is not JsonArray entries)
            return null;
        var index = before.Length == 0 ? entries.Count : TopologyDiff.Keys(entries).IndexOf(before);
        if (index < 0)
            return null;
        entries.Insert(index, entry.DeepClone());
        return DocumentEditor.Text(root);
    }

    private static JsonObject Json(ClusterTopology topology) => DocumentEditor.Read(CanonicalJson.Write(topology))!;
}
