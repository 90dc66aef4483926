using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public sealed class AddVipForm(IStringLocalizer words, ClusterTopology topology) : ResourceForm(words, topology, NewResource.Blank("ip"))
{
    /// <summary>Empty for a group of its own.</summary>
    private string _group = Movable(topology).FirstOrDefault("");

    public override string Title => L.Say("AddVip_Title");

    public override string Introduction => L.Say("AddVip_Text");

    public override string Verb => L.Say("AddVip_Verb");

    public override Sentence Why => $"Add VIP {Text("address")}";

    public override IEnumerable<Question> Questions()
    {
        var groups = Movable(Topology).Select(name => new Choice(name, L.Say("AddVip_With", ("group", name))));
        var moves = Ask("group", "AddVip_Moves") with
        {
            Choices = [.. groups, new("", L.Say("AddVip_Alone"))],
            Answer = _group,
            Write = name => _group = name,
        };
        return [.. OfKind(), moves, Ask("name", "Ask_Name") with { Placeholder = L.Say("Ask_Automatic") }];
    }

    /// <summary>The VIP starts last, so that nothing of a running group restarts.</summary>
    public override JsonObject ApplyTo(JsonObject document)
    {
        var group = _group.Length > 0 ? TopologyPart.Group(_group).In(document) : AddGroup(document);
        return NewResource.Insert(group, group["resources"]!.AsArray().Count, Entry, "vip");
    }

    private static IEnumerable<string> Movable(ClusterTopology cluster) =>
        cluster.Groups.Where(group => !group.OnEveryMember).Select(group => group.Name);

    private JsonObject AddGroup(JsonObject document) => document.AddCopy("groups", new JsonObject
    {
        ["name"] = document.All("groups").FreeName(Entry["name"]?.ToString() ?? "vip"),
        ["resources"] = new JsonArray(),
    });
}
