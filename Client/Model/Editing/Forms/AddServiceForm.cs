using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>A new virtual service, from the defaults or as a copy of another.</summary>
public sealed class AddServiceForm : ServiceForm, IPicksServers
{
    private string _name = "";

    private AddServiceForm(IStringLocalizer words, ClusterTopology topology, JsonObject original, string title)
        : base(words, topology, original)
    {
        Title = title;
        Servers = new ServerPicks(words, topology, present: []);
        Servers.Start(original.All("realServers"));
        Entry["realServers"] = new JsonArray();
        Entry.Remove("name");
        Entry.Remove("port");
        Entry.Remove("fwmark");

        // A stored secret cannot be read, so a copy has to ask for it.
        DocumentEditor.Set(Entry, "/check/password", null);
        DocumentEditor.Set(Entry, "/check/secret", null);
    }

    public ServerPicks Servers { get; }

    public override string Title { get; }

    public override string Introduction => L.Say("AddService_Text");

    public override string Verb => L.Say("AddService_Verb");

    public override Sentence Why => $"Add service {_name}";

    public static AddServiceForm Blank(IStringLocalizer words, ClusterTopology topology)
    {
        var balancingFirst = topology.Groups.OrderByDescending(group => group.Resources.OfType<DirectorResource>().Any());
        var vip = balancingFirst.SelectMany(group => group.Resources).OfType<IpResource>().FirstOrDefault();
        var blank = new ClusterTopology { Name = "", VirtualServices = [new() { Name = "", Address = vip?.Address }] };
        return new(words, topology, TopologyPart.Service("").In(blank), words.Say("AddService_Title"));
    }

    public static AddServiceForm CopyOf(IStringLocalizer words, ClusterTopology topology, string service) =>
        new(words, topology, TopologyPart.Service(service).In(topology), words.Say("Duplicate_Title", ("service", service)));

    public override IEnumerable<Question> Questions() =>
    [
        .. Listening(),
        Servers.Ask(),
        AskForwarding(),
        Ask("name", "Ask_Name") with { IsFolded = true, Placeholder = _name, Width = Question.Row },
        .. Balancing().Select(RequireCopiedSecret),
    ];

    public override JsonObject ApplyTo(JsonObject document)
    {
        var service = ServiceEdits.Add(document, Entry);
        _name = service.Text("name");
        var added = Servers.AddTo(service, new JsonObject { ["forwarding"] = UsualForwarding.Length > 0 ? UsualForwarding : "gate" });
        Align(service);
        ServerEdits.GiveRoles(document, added);
        ServiceHolder.Assign(document, service, Opened.Text("name"));
        return service;
    }

    private Question RequireCopiedSecret(Question question)
    {
        if (question.Kind != AnswerKind.Secret || DocumentEditor.At(Opened, question.Place) is null)
            return question;
        return question with { IsRequired = true, IsFolded = false, Hint = L.Say("Duplicate_Secret") };
    }
}
