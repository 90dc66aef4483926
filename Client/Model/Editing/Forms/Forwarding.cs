using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Editing;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing.Forms;

/// <summary>The choice of how a director forwards packets to real servers.</summary>
internal static class Forwarding
{
    public static Question Ask(ChangeForm form) => form.Ask("forwarding", "Ask_Forwarding") with
    {
        Choices =
        [
            .. Enum.GetValues<ForwardingMethod>()
                .Select(method => new Choice(ServiceEdits.WordOf(method), form.L.Say($"Forwarding_{method}"))),
        ],
    };
}
