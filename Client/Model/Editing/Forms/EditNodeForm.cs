using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public sealed class EditNodeForm(IStringLocalizer words, ClusterTopology topology, TopologyPart part)
    : NodeForm(words, topology, part.In(topology))
{
    public override string Title => L.Say("Part_Edit_Title", ("name", part.Name));

    public override Sentence Why => $"Edit {part.Name}";

    public override JsonObject ApplyTo(JsonObject document) => MergeInto(part.In(document));
}
