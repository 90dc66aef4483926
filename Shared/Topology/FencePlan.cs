namespace ClusterPortal.Shared.Topology;

/// <summary>Which devices fence a node, in what order and after what delay.</summary>
public static class FencePlan
{
    /// <summary>The node's declared levels. If it has none, each of its devices is a level.</summary>
    public static IReadOnlyList<IReadOnlyList<FenceDevice>> Levels(ClusterTopology topology, string node)
    {
        var devices = topology.FenceDevices.Where(d => d.Nodes.Contains(node, StringComparer.Ordinal)).ToList();
        var declared = topology.FenceLevels?.Where(l => l.Nodes.Contains(node, StringComparer.Ordinal)).ToList() ?? [];
        if (declared.Count == 0)
            return [.. devices.Select(d => new[] { d })];
        var named = devices.ToLookup(d => d.Name, StringComparer.Ordinal);
        // A level that lacks one of its devices would pass with a power supply still on, so it is left out whole.
        return
        [
            .. declared.Where(l => l.Devices.Count > 0 && l.Devices.All(named.Contains))
                .Select(l => l.Devices.Select(name => named[name].First()).ToArray()),
        ];
    }

    /// <summary>The wait before a level: the longest among its devices.</summary>
    /// <param name="chance">From 0 to 1: how much of the random delay is added.</param>
    public static int DelayMs(IEnumerable<FenceDevice> level, string node, double chance) =>
        level.Max(d => (d.NodeDelaysMs?.GetValueOrDefault(node, d.DelayMs) ?? d.DelayMs) + (int)((d.RandomDelayMs ?? 0) * chance));
}
