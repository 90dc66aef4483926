using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Benchmarks.Scale;

/// <summary>One row of "bench scale".</summary>
/// <param name="Vips">In each group.</param>
/// <param name="Servers">The real servers of one virtual service.</param>
internal sealed record ClusterSize(string Label, int Nodes = 3, int Groups = 1, int Vips = 1, int Servers = 0)
{
    public ClusterTopology Topology() => new()
    {
        Name = $"size-{Nodes}-{Groups}-{Vips}-{Servers}",
        Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Unicast }],
        Nodes = [.. Enumerable.Range(1, Nodes).Select(NodeOf)],
        Groups = [.. Enumerable.Range(0, Groups).Select(GroupOf)],
        VirtualServices = Servers == 0 ? [] : [Service()],
    };

    /// <summary>The measured change: the first group gets more VIPs.</summary>
    public ClusterTopology Topology(int addedVips)
    {
        var topology = Topology();
        var first = topology.Groups[0];
        var added = Enumerable.Range(Groups * Vips, addedVips).Select(VipOf);
        return topology with { Groups = [first with { Resources = [.. first.Resources, .. added] }, .. topology.Groups.Skip(1)] };
    }

    private static Node NodeOf(int host) =>
        new() { Name = $"n{host}", Priority = 200 - host, Roles = [NodeRole.Director], Addresses = [new("lan", $"10.88.1.{host}")] };

    private static IpResource VipOf(int number) => new() { Name = $"v{number}", Address = $"{VipCluster.Numbered(number, ipv6: false)}" };

    private Group GroupOf(int number)
    {
        List<Resource> resources = [.. Enumerable.Range(number * Vips, Vips).Select(VipOf)];
        if (Servers > 0)
            resources.Add(new DirectorResource { Name = $"ipvs{number}" });
        return new Group { Name = $"g{number}", Resources = resources };
    }

    private VirtualService Service() => new()
    {
        Name = "web",
        Group = "g0",
        Address = VipOf(0).Address,
        Port = 80,
        RealServers = [.. Enumerable.Range(0, Servers).Select(i => new RealServer { Address = $"10.79.{i / 250}.{(i % 250) + 1}" })],
    };
}
