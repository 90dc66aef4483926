using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology;

/// <summary>What the parameters and the name of a fence agent mean for the action it takes.</summary>
public static class FenceParameters
{
    private static readonly string[] Fabric =
        ["fence_brocade", "fence_cisco_mds", "fence_compute", "fence_ifmib", "fence_mpath", "fence_sanbox2", "fence_scsi"];

    /// <summary>Whether the parameter would replace the action that the cluster asks for. Such a parameter is never sent.</summary>
    public static bool OverridesAction(string name) => NamesAction(name) || Plain(name) is "help" or "version" or "usage";

    /// <summary>Whether a parameter asks for a node to stay off, as <c>action=off</c> does under Pacemaker.</summary>
    public static bool AskToStayOff(IReadOnlyDictionary<string, string> parameters) =>
        parameters.Any(p => NamesAction(p.Key) && Plain(p.Value) is not ("reboot" or ""));

    /// <summary>Whether the agent is known to cut a node off its storage or network, so that <c>on</c> would undo the fencing.</summary>
    public static bool IsFabric(FenceDevice device) => Fabric.Contains(device.Agent, StringComparer.Ordinal) || BlocksNetwork(device);

    /// <summary>
    /// Whether the device reports off once the node's network is blocked, while the node may still run. The metadata of these agents is
    /// that of a power switch.
    /// </summary>
    public static bool BlocksNetwork(FenceDevice device) => Path.GetFileName(device.Agent) switch
    {
        "fence_aws_vpc_net" => true,
        "fence_azure_arm" => device.Parameters.Any(p =>
            Plain(p.Key) is "network_fencing" or "network-fencing" && Plain(p.Value) is "1" or "yes" or "on" or "true"),
        _ => false,
    };

    /// <summary>Whether the agent keeps out every node that has not registered a key with the disk.</summary>
    internal static bool NeedsUnfencing(string agent) => agent is "fence_scsi" or "fence_mpath";

    /// <summary>Whether the agent switches nothing, and only lets the rest of its level go ahead or not.</summary>
    public static bool OnlyDecides(string agent) => Path.GetFileName(agent).StartsWith("fence_heuristics_", StringComparison.Ordinal);

    public static Sentence FencesNothing(string device) =>
        $"{device} switches nothing off. Put it first in a fence level with a device that does.";

    /// <summary>Whether the action succeeds without fencing anything.</summary>
    internal static bool IsHarmless(string action) =>
        Plain(action) is "on" or "enable" or "status" or "monitor" or "list" or "list-status" or "metadata" or "meta-data" or "manpage"
            or "validate-all";

    internal static string Plain(string word) => word.Trim().Trim('"', '\'').TrimStart('-').ToLowerInvariant();

    // "option" is the older name in the fence agent API.
    private static bool NamesAction(string name) => Plain(name) is "action" or "option";
}
