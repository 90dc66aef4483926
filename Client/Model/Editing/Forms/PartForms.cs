using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Localization;

namespace ClusterPortal.Client.Model.Editing.Forms;

public static class PartForms
{
    /// <summary>The form behind one of a part's buttons.</summary>
    public static ChangeForm For(IStringLocalizer words, ClusterTopology topology, PartVerb verb, TopologyPart part)
    {
        if (verb != PartVerb.Edit)
            return new VerbForm(words, verb, part);
        return part.List switch
        {
            "nodes" => new EditNodeForm(words, topology, part),
            "groups" => new GroupForm(words, topology, part),
            "resources" => new EditResourceForm(words, topology, part),
            "conditions" => new ConditionForm(words, topology, part),
            "virtualServices" => new EditServiceForm(words, topology, part),
            _ => new ServerForm(words, topology, part),
        };
    }
}
