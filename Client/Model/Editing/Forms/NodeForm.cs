using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>What the forms of a new and of an existing node share.</summary>
public abstract class NodeForm(IStringLocalizer words, ClusterTopology topology, JsonObject entry) : ChangeForm(words, entry)
{
    public override string FoldTitle => L.Say("AddNode_More");

    private string Role => (Entry.HasRole("director"), Entry.HasRole("real-server")) switch
    {
        (true, true) => "Both",
        (true, false) => "Director",
        (false, true) => "RealServer",
        _ => "Member",
    };

    public override IEnumerable<Question> Questions() =>
    [
        Ask("roles", "Col_Role") with
        {
            Choices = Choices("AddNode", "Director", "RealServer", "Both", "Member"),
            Answer = Role,
            Write = WriteRole,
        },
        .. topology.Paths.Where(path => path.Kind is not PathKind.Serial).Select(AskAddress),
        Ask("priority", "Ask_Priority", AnswerKind.Number) with { IsFolded = true, Hint = L.Say("Ask_Priority_Hint") },
        Ask("votes", "Ask_Votes", AnswerKind.Number) with { IsFolded = true, Hint = L.Say("Ask_Votes_Hint") },
    ];

    private Question AskAddress(HeartbeatPath path) => new("addresses/" + path.Name, L.Say("AddNode_Address", ("path", path.Name)))
    {
        Place = AddressPlace(path.Name) + "/address",
        IsRequired = path.Kind is PathKind.Unicast,
        Placeholder = path.Kind is PathKind.Unicast ? "" : L.Say("Ask_Optional"),
        Write = address => WriteAddress(path.Name, address.Trim()),
    };

    /// <summary>The end of the list, if the node has no address on the path.</summary>
    private string AddressPlace(string path) => DocumentEditor.Named(Entry, "/addresses", path) ?? "/addresses/-";

    private void WriteAddress(string path, string address)
    {
        if (address.Length == 0)
            Entry["addresses"]!.AsArray().RemoveAll(own => own!.AsObject().Text("path") == path);
        else
            DocumentEditor.Set(Entry, AddressPlace(path), new JsonObject { ["path"] = path, ["address"] = address });
    }

    private void WriteRole(string role)
    {
        Entry["roles"] = Opened["roles"]!.DeepClone();
        Entry.SetRole("real-server", role is "RealServer" or "Both");
        Entry.SetRole("director", role is "Director" or "Both");
        if (role == "Member")
            Entry.SetRole("member", isHeld: true);
    }
}
