using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public sealed class EditServiceForm(IStringLocalizer words, ClusterTopology topology, TopologyPart part)
    : ServiceForm(words, topology, part.In(topology))
{
    public override string Title => L.Say("Part_Edit_Title", ("name", part.Name));

    public override Sentence Why => $"Edit {part.Name}";

    public override IEnumerable<Question> Questions() =>
        Entry.All("realServers").Any() ? [.. Listening(), AskForwarding(), .. Balancing()] : [.. Listening(), .. Balancing()];

    public override JsonObject ApplyTo(JsonObject document)
    {
        var service = MergeInto(part.In(document));
        Align(service);
        if (HasChanged("address"))
            ServiceHolder.Assign(document, service, part.Name);
        return service;
    }
}
