using ClusterPortal.Client.Model;
using ClusterPortal.Client.Model.Services;
using ClusterPortal.Client.Text;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Components;

namespace ClusterPortal.Client.Components;

/// <summary>The demonstration's own: take a node's power away and give it back.</summary>
public sealed partial class DemonstrationButtons
{
    private ConfirmDialog? _dialog;
    private string _node = "";
    private string _verb = "kill";

    [Parameter, EditorRequired]
    public ClusterPage Page { get; set; } = null!;

    [Parameter, EditorRequired]
    public IPortal Portal { get; set; } = null!;

    /// <summary>Repairs come first, and then the faults of whoever holds a VIP.</summary>
    private IEnumerable<(string Verb, string Node)> Offers()
    {
        var view = Page.View;
        return from node in view.Status.Nodes.Select(node => node.Name)
               let verbs = Verbs(node)
               orderby verbs[0] != "start", verbs[0] == "kill", !view.AddressesOn(node).Any()
               from verb in verbs.Concat(WebVerbs(node))
               select (verb, node);

        string[] Verbs(string node) => !view.IsReporting(node) ? ["start"] : view.IsSeenByPeers(node) ? ["kill", "cut"] : ["plug", "kill"];
    }

    private string[] WebVerbs(string node)
    {
        var servers = ServiceRows.Of(Page.Status!, Page.Now).SelectMany(row => row.Servers).Where(server => server.Name == node).ToList();
        if (servers.Count == 0 || !Page.View.IsSeenByPeers(node))
            return [];
        return servers.Exists(server => server.Check?.State == CheckState.Down) ? ["start-web"] : ["stop-web"];
    }

    private string Label((string Verb, string Node) offer) => L.Say("Demo_" + offer.Verb, ("node", offer.Node));

    private void Ask((string Verb, string Node) offer)
    {
        (_verb, _node) = offer;
        _dialog?.Show();
    }

    private string Consequence(ClusterStatus status)
    {
        if (_verb != "kill")
            return L.Say($"Demo_{_verb}_Text", ("node", _node));
        var (addresses, connections) = Consequences.OfLosing(status, _node, Page.Now);
        return addresses.Count == 0
            ? L.Say("Demo_kill_TextNone", ("node", _node))
            : L.Say("Demo_kill_Text", ("node", _node), ("addresses", string.Join(", ", addresses)), ("connections", connections));
    }

    private async Task<PortalError?> ActAsync() => (await Portal.Demonstrate(Page.Cluster, _verb, _node)).Error;
}
