using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>Chooses a device's actions from its agent's metadata. An agent that lists no actions is taken to have them all.</summary>
/// <param name="metadata">Null if it cannot be read.</param>
internal sealed class FenceAbilities(FenceDevice device, AgentMetadata? metadata)
{
    /// <value>The one action that fences, judged by its exit code alone; null: off, verified by status where there is one.</value>
    public string? SingleAction => device.AgentAction
        // The on of fence_sbd only clears a message, so off and on would leave the machine off.
        ?? ((!Has("off") && Has("reboot")) || (WantsReboot && Path.GetFileName(device.Agent) == "fence_sbd") ? "reboot" : null);

    /// <value>Whether a node that it fenced is sure to fall silent. One that is cut off its storage goes on sending heartbeats.</value>
    public bool EndsTheNode => !IsFabric && !FenceParameters.OnlyDecides(device.Agent) && (ListsActions || WantsReboot);

    /// <value>Whether <c>on</c> restarts the node. With a fabric agent, or an unknown one, it might reconnect a running node.</value>
    public bool SwitchesOn =>
        metadata is not null && EndsTheNode && Has("on") && SingleAction is null && !FenceParameters.BlocksNetwork(device);

    /// <value>
    /// Whether a node that is off is started with <c>reboot</c>. For a power switch that is the same as <c>on</c>. But an agent that only
    /// isolates a node may look like one: it then takes <c>reboot</c> for <c>off</c>, whereas <c>on</c> would undo the fencing. The reboot
    /// of fence_virt leaves a stopped guest alone.
    /// </value>
    public bool StartsByReboot =>
        ListsActions && Has("reboot") && Has("status") && Path.GetFileName(device.Agent) is not ("fence_virt" or "fence_xvm");

    /// <value>Whether <c>reboot</c> can be made to switch off and on. A power cycle does not start a node that is off.</value>
    public bool HasOnOffMethod =>
        metadata?.Parameters.Any(p => p.Name == "method" && p.Choices.Contains("onoff", StringComparer.Ordinal)) == true;

    public bool WantsReboot => device.Action is FenceAction.Reboot && !FenceParameters.AskToStayOff(device.Parameters);

    /// <value>Each node has to register itself. Until it has, "off" is only the absence of a key and keeps nobody out.</value>
    public bool NeedsRegistration => On?.OnTarget == true;

    public string? HealthCheck => Has("monitor") ? "monitor" : Has("status") ? "status" : Has("list") ? "list" : null;

    private bool IsFabric => device.Unfence == true || (On is { } on && (on.Automatic || on.OnTarget || !Has("reboot")));

    private bool ListsActions => metadata is { Actions.Count: > 0 };

    private AgentAction? On => metadata?.Actions.FirstOrDefault(a => a.Name == "on");

    public bool Has(string action) => !ListsActions || metadata!.Has(action);

    /// <summary>Whether the parameter may be sent: the agents' library writes an unknown one to the system log, secret or not.</summary>
    public bool Accepts(string parameter) => metadata is not { Parameters.Count: > 0 } || Lists(parameter);

    public bool Lists(string parameter) => metadata?.Parameters.Any(p => p.Name.Replace('-', '_') == parameter) == true;
}
