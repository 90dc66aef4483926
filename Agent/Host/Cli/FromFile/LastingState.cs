using ClusterPortal.Agent.Host.Platform.Errors;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Cli.FromFile;

/// <summary>
/// A VIP ends with its lease. Anything else is safe only while the nodes remember who may still run it, and which copies are current.
/// </summary>
internal static class LastingState
{
    /// <summary>Memory, or the writable layer of a container.</summary>
    public static bool IsVolatile(StateDirectory state) =>
        new DriveInfo(state.Path).DriveFormat is "tmpfs" or "ramfs" or "overlay" or "overlayfs";

    /// <param name="node">One whose state directory is volatile.</param>
    /// <exception cref="AgentException">The topology needs lasting state.</exception>
    public static void RequireNone(ClusterTopology topology, string node)
    {
        var group = topology.Groups.FirstOrDefault(one => one.Resources.Any(resource => !resource.Has(ResourceTraits.NetworkOnly)));
        if (group is null)
            return;
        throw new AgentException($"The group {group.Name} has more than VIPs, so every node must keep its state. The state directory of "
            + $"{node} is in memory or in a container's own layer. Put it on a disk or a volume.", ExitCodes.ConfigErrors);
    }
}
