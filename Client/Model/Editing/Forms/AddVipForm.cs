using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public sealed class AddVipForm(IStringLocalizer words, ClusterTopology topology) : ResourceForm(words, topology, NewResource.Blank("ip"))
{
    /// <summary>Empty for a group of its own.</summary>
    private string _group = ResourceEdits.Movable(topology).FirstOrDefault("");

    public override string Title => L.Say("AddVip_Title");

    public override string Introduction => L.Say("AddVip_Text");

    public override string Verb => L.Say("AddVip_Verb");

    public override Sentence Why => $"Add VIP {Text("address")}";

    public override IEnumerable<Question> Questions()
    {
        var groups = ResourceEdits.Movable(Topology).Select(name => new Choice(name, L.Say("AddVip_With", ("group", name))));
        var moves = Ask("group", "AddVip_Moves") with
        {
            Choices = [.. groups, new("", L.Say("AddVip_Alone"))],
            Answer = _group,
            Write = name => _group = name,
        };
        return [.. OfKind(), moves, Ask("name", "Ask_Name") with { Placeholder = L.Say("Ask_Automatic") }];
    }

    public override JsonObject ApplyTo(JsonObject document)
    {
        if (_group.Length > 0)
            return ResourceEdits.Append(TopologyPart.Group(_group).In(document), Entry);
        return ResourceEdits.Append(ResourceEdits.AddGroup(document, Entry["name"]?.ToString() ?? "vip"), Entry);
    }
}
