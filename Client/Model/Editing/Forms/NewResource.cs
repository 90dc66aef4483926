using System.Text.Json.Nodes;
using ClusterPortal.Shared.Editing;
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
}
