using System.Text.Json.Nodes;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing.Forms;

internal static class NewResource
{
    public static readonly JsonObject Schema = FormSchema.Entry("groups", "resources");

    /// <summary>Has the defaults of its kind, so that the form shows them.</summary>
    public static JsonObject Blank(string kind)
    {
        var document = DocumentEditor.Of(new ClusterTopology { Name = "", Groups = [new Group { Name = "" }] });
        TopologyPart.Group("").In(document).AddCopy("resources", FormSchema.Blank(Schema, kind));
        var blank = TopologyPart.Resource("", "").In(CanonicalJson.Read(document.ToJsonString()));
        blank.Remove("name");
        blank.Remove("priority"); // a rule's has no default
        return blank;
    }

    /// <param name="usualName">Used, with a number if need be, when the user gave none.</param>
    public static JsonObject Insert(JsonObject group, int position, JsonObject entry, string usualName)
    {
        var document = group.Root.AsObject();
        var resource = entry.DeepClone().AsObject();
        resource["name"] ??= document.Resources().FreeName(usualName);
        resource["clone"] = group.All("resources").Any(other => other.Text("clone") == "true");
        group["resources"]!.AsArray().Insert(position, resource);

        // Only directors hold VIPs, which the user who adds a cluster's first VIP should not have to know.
        if (resource.Text("kind") is "ip" or "director" && !document.All("nodes").Any(node => node.HasRole("director")))
        {
            foreach (var node in document.NodesButWitness())
                node.SetRole("director", isHeld: true);
        }

        return resource;
    }
}
