using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>Adds real servers to a service. They start with the forwarding, port and weight of its last server.</summary>
public sealed class AddServersForm(IStringLocalizer words, ClusterTopology topology, TopologyPart service)
    : ChangeForm(words, ServerEdits.Defaults(service.In(topology))), IPicksServers
{
    public ServerPicks Servers { get; } =
        new(words, topology, [.. topology.VirtualServices.Where(one => one.Name == service.Name).SelectMany(one => one.RealServers)]);

    public override string Title => L.Say("AddServer_Title", ("service", service.Name));

    public override string Introduction => L.Say("AddServer_NoAgent");

    public override string Verb => L.Say("AddServer_Verb");

    public override Sentence Why => Servers.Picked is [var only]
        ? (Sentence)$"Add real server {Servers.LabelOf(only)} to {service.Name}"
        : $"Add {Servers.Picked.Count} real servers to {service.Name}";

    private bool IsNat => Text("forwarding") == "masq";

    public override IEnumerable<Question> Questions()
    {
        var method = Enum.Parse<ForwardingMethod>(Text("forwarding"), ignoreCase: true);
        yield return Servers.Ask();
        yield return Forwarding.Ask(this) with { Hint = L.Say($"Forwarding_{method}_Why"), Width = Question.Row };
        yield return ServerForm.AskWeight(this);
        if (IsNat)
            yield return ServerForm.AskPort(this);
    }

    /// <summary>Returns the last new server, whose errors stand for those of the shared fields.</summary>
    public override JsonObject ApplyTo(JsonObject document)
    {
        var shared = Entry.DeepClone().AsObject();
        ServerEdits.SetForwarding(shared, Text("forwarding"));
        if (!IsNat && HasChanged("forwarding"))
            shared.Remove("port");

        var added = Servers.AddTo(service.In(document), shared);
        ServerEdits.GiveRoles(document, added);
        return added.LastOrDefault(document);
    }
}
