using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Model.Editing;

/// <summary>The preferences and fencing that go with a removed node. The quorum policy is left for the user to decide.</summary>
internal static class NodeMentions
{
    public static ClusterTopology Without(ClusterTopology topology, string node)
    {
        return topology with
        {
            Groups = [.. topology.Groups.Select(group => group with { Preferences = [.. group.Preferences.Where(p => p.Node != node)] })],
            FenceDevices =
            [
                .. topology.FenceDevices.Where(device => !IsOnly(device.Nodes)).Select(device => device with
                {
                    Nodes = Others(device.Nodes),
                    Plugs = device.Plugs.Where(plug => plug.Key != node).ToDictionary(StringComparer.Ordinal),
                    NodeDelaysMs = device.NodeDelaysMs?.Where(delay => delay.Key != node).ToDictionary(StringComparer.Ordinal),
                }),
            ],
            FenceLevels = topology.FenceLevels?.Where(level => !IsOnly(level.Nodes))
                .Select(level => level with { Nodes = Others(level.Nodes) }).ToList(),
        };

        bool IsOnly(IReadOnlyList<string> nodes) => nodes is [var only] && only == node;

        List<string> Others(IReadOnlyList<string> nodes) => [.. nodes.Where(name => name != node)];
    }
}
