using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public sealed class AddNodeForm(IStringLocalizer words, ClusterTopology topology) : NodeForm(words, topology, Blank(topology))
{
    public override string Title => L.Say("AddNode_Title");

    public override string Introduction => L.Say("AddNode_Text");

    public override string Verb => L.Say("AddNode_Verb");

    public override Sentence Why => $"Add node {Text("name")}";

    public override IEnumerable<Question> Questions() => base.Questions().Prepend(Ask("name", "Ask_HostName") with { IsRequired = true });

    public override JsonObject ApplyTo(JsonObject document) => NodeEdits.Add(document, Entry);

    /// <summary>Has the role that a new node of this cluster most likely has.</summary>
    private static JsonObject Blank(ClusterTopology cluster)
    {
        var blank = TopologyPart.Node("").In(new ClusterTopology { Name = "", Nodes = [new() { Name = "" }] });
        if (cluster.VirtualServices.Count > 0)
            blank.SetRole("real-server", isHeld: true);
        else
            blank.SetRole("director", cluster.Nodes.Any(node => node.Roles.Contains(NodeRole.Director)));
        return blank;
    }
}
