using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public sealed class ServerForm(IStringLocalizer words, ClusterTopology topology, TopologyPart part) : ChangeForm(words, part.In(topology))
{
    public override string Title => L.Say("Part_Edit_Title", ("name", Opened["name"]?.ToString() ?? part.Name));

    public override Sentence Why => $"Edit {Opened["name"]?.ToString() ?? part.Name}";

    public override IEnumerable<Question> Questions() =>
    [
        Ask("address", "Ask_Address") with { IsRequired = true },
        Ask("name", "Ask_Name"),
        AskWeight(this),
        Forwarding.Ask(this),
        AskPort(this) with { IsFolded = Text("forwarding") != "masq" },
        Ask("upperThreshold", "Ask_MostConnections", AnswerKind.Number) with { IsFolded = true },
    ];

    public override JsonObject ApplyTo(JsonObject document)
    {
        var server = MergeInto(part.In(document));
        if (HasChanged("forwarding"))
            ServerEdits.SetForwarding(server, Text("forwarding"));
        return server;
    }

    internal static Question AskWeight(ChangeForm form) =>
        form.Ask("weight", "Ask_Weight", AnswerKind.Number) with { Hint = form.L.Say("Ask_Weight_Hint"), IsRequired = true };

    internal static Question AskPort(ChangeForm form) => form.Ask("port", "Ask_Port", AnswerKind.Number) with
    {
        Answer = form.Text("port") == "0" ? "" : form.Text("port"),
        Placeholder = form.L.Say("Ask_ServicesPort"),
    };
}
