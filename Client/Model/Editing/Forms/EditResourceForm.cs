using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public sealed class EditResourceForm(IStringLocalizer words, ClusterTopology topology, TopologyPart part)
    : ResourceForm(words, topology, part.In(topology))
{
    public override string Title => L.Say("Part_Edit_Title", ("name", part.Name));

    public override Sentence Why => $"Edit {part.Name}";

    public override string Introduction => L.Word("ResourceKind", Kind);

    public override IEnumerable<Question> Questions() => OfKind().Concat(Supervision());

    public override JsonObject ApplyTo(JsonObject document)
    {
        var resource = part.In(document);
        if (Kind == "ip" && HasChanged("address"))
        {
            // A service that stayed on the old address would get no traffic.
            foreach (var service in document.All("virtualServices").Where(service => service.Text("address") == resource.Text("address")))
                service["address"] = Text("address");
        }

        return MergeInto(resource);
    }
}
