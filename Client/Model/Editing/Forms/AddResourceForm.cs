using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public sealed class AddResourceForm(IStringLocalizer words, ClusterTopology topology, string group)
    : ResourceForm(words, topology, NewResource.Blank("systemd"))
{
    /// <summary>The resource that starts next; empty to start the new one last.</summary>
    private string _before = "";
    private string _name = "";

    public override string Title => L.Say("AddResource_Title");

    public override string Introduction => L.Say("AddResource_Text", ("group", group));

    public override string Verb => L.Say("AddResource_Verb");

    public override Sentence Why => $"Add resource {_name} to {group}";

    public override IEnumerable<Question> Questions() =>
    [
        Ask("kind", "Col_Kind") with { Choices = Choices("ResourceKind", FormSchema.Kinds(NewResource.Schema).Keys), Write = Choose },
        .. OfKind(),
        Ask("name", "Ask_Name") with { Placeholder = _name },
        AskOrder(),
        .. Supervision(),
    ];

    public override JsonObject ApplyTo(JsonObject document)
    {
        var owner = TopologyPart.Group(group).In(document);
        var position = owner["resources"]!.AsArray().Count;
        if (_before.Length > 0)
            position = TopologyPart.Resource(group, _before).In(document).GetElementIndex();
        var resource = ResourceEdits.Insert(owner, position, Entry);
        _name = resource.Text("name");
        return resource;
    }

    private Question AskOrder()
    {
        var others = Topology.Groups.Where(one => one.Name == group).SelectMany(one => one.Resources)
            .Select(other => new Choice(other.Name, L.Say("AddResource_Before", ("name", other.Name))));
        return new Question("before", L.Say("AddResource_Order", ("group", group)))
        {
            Choices = [new("", L.Say("AddResource_Last")), .. others],
            Answer = _before,
            Write = name => _before = name,
        };
    }

    private void Choose(string kind)
    {
        var name = Entry["name"]?.DeepClone();
        ReplaceEntry(NewResource.Blank(kind));
        DocumentEditor.Set(Entry, "/name", name);
    }
}
