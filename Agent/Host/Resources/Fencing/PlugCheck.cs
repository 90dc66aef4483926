using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>Asks a power device about a node that runs, and decides whether "off" speaks against the device. For one thread.</summary>
internal sealed class PlugCheck(FenceDoubts doubts, CancellationToken cancellation)
{
    /// <summary>The settings with which each outlet last said on.</summary>
    private readonly Dictionary<(string Device, string Node), string> _wasOn = [];

    /// <summary>Whether the outlet is on, or the device has none to ask about.</summary>
    /// <param name="trouble">What an operator should see, apart from distrust.</param>
    public bool Ask(ClusterTopology topology, FenceDevice device, string node, ulong life, out Sentence? trouble)
    {
        var agent = new FenceAgent(device, cancellation);
        trouble = null;
        if ((HasOutlet(agent) ? agent.IsOn(node, out trouble) : true) is not { } on)
            return false;
        if (on)
            _wasOn[(device.Name, node)] = FenceDoubts.Text(device);
        else if (RunsOnAnotherSupply(topology, device, node))
            trouble = $"its outlet is off, and it runs on another power supply. Switch the outlet on.";
        doubts.Status(device, node, life, on || trouble is not null);
        return on;
    }

    private static bool HasOutlet(FenceAgent agent) =>
        agent.Abilities is { EndsTheNode: true, SingleAction: null } && agent.Abilities.Has("status");

    /// <summary>
    /// An outlet that never said on may be a wrong plug, and then its level would pass while the node runs. So would a level without
    /// the supply that is still on.
    /// </summary>
    private bool RunsOnAnotherSupply(ClusterTopology topology, FenceDevice device, string node) =>
        _wasOn.GetValueOrDefault((device.Name, node)) == FenceDoubts.Text(device)
        && FencePlan.Levels(topology, node).Where(level => level.Any(d => d.Name == device.Name)).ToList() is [_, ..] levels
        && levels.TrueForAll(level => level.Where(d => d.Name != device.Name).Select(d => new FenceAgent(d, cancellation))
            .Any(other => HasOutlet(other) && other.IsOn(node, out _) == true));
}
