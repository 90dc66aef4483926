using System.Text.Json.Nodes;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public sealed class CheckForm(IStringLocalizer words, ClusterTopology topology, TopologyPart service)
    : ChangeForm(words, service.In(topology))
{
    public override string Title => L.Say("EditCheck_Title", ("service", service.Name));

    public override Sentence Why => $"Change the health check of {service.Name}";

    public override string Introduction => L.Say("EditCheck_Text");

    public override IEnumerable<Question> Questions()
    {
        var check = new CheckQuestions(this);
        return check.Method().Concat(check.Timing());
    }

    public override JsonObject ApplyTo(JsonObject document) => MergeInto(service.In(document));
}
