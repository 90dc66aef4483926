using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>
/// The edits that take real servers and nodes out of service, and return them. A node's <see cref="OutOfService"/> records only what
/// these edits have changed, so a drain or a standby from before stays. Each edit can be repeated.
/// </summary>
internal static class ServiceEdits
{
    /// <param name="servers">Each is a <see cref="ServiceServer.Name"/>.</param>
    public static ClusterTopology Drain(ClusterTopology topology, params IEnumerable<string> servers) =>
        WithDrain(topology, servers, drain: true);

    /// <summary>A server also leaves its node's record, so that the node's return does not end a later drain.</summary>
    public static ClusterTopology Undrain(ClusterTopology topology, params IEnumerable<string> servers)
    {
        var names = servers.ToHashSet(StringComparer.Ordinal);
        return WithDrain(topology, names, drain: false) with { Nodes = [.. topology.Nodes.Select(Forget)] };

        Node Forget(Node node) => node.OutOfService is { } record
            ? node with { OutOfService = record with { Drained = [.. record.Drained.Where(name => !names.Contains(name))] } }
            : node;
    }

    /// <summary>The first half of <see cref="TakeOut"/>.</summary>
    public static ClusterTopology DrainNode(ClusterTopology topology, string name)
    {
        var servers = ServiceServer.On(topology, name).Where(one => !one.Server.Drain).Select(one => one.Name).ToList();
        return WithNode(WithDrain(topology, servers, drain: true), name, node =>
        {
            var record = node.OutOfService ?? new();
            return node with { OutOfService = record with { Drained = [.. record.Drained.Union(servers, StringComparer.Ordinal)] } };
        });
    }

    public static ClusterTopology TakeOut(ClusterTopology topology, string name) => WithNode(DrainNode(topology, name), name,
        node => node.Standby ? node : node with { Standby = true, OutOfService = node.OutOfService! with { Standby = true } });

    public static ClusterTopology Return(ClusterTopology topology, string name)
    {
        if (RecordOf(topology, name) is not { } record)
            return topology;
        var undrained = WithDrain(topology, record.Drained, drain: false);
        return WithNode(undrained, name, node => node with { Standby = node.Standby && !record.Standby, OutOfService = null });
    }

    /// <summary>Null: the node is in service, or does not exist.</summary>
    public static OutOfService? RecordOf(ClusterTopology topology, string name) =>
        topology.Nodes.FirstOrDefault(node => node.Name == name)?.OutOfService;

    public static ClusterTopology WithNode(ClusterTopology topology, string name, Func<Node, Node> edit) =>
        topology with { Nodes = [.. topology.Nodes.Select(node => node.Name == name ? edit(node) : node)] };

    private static ClusterTopology WithDrain(ClusterTopology topology, IEnumerable<string> servers, bool drain)
    {
        var names = servers.ToHashSet(StringComparer.Ordinal);
        return topology with { VirtualServices = [.. topology.VirtualServices.Select(Edit)] };

        VirtualService Edit(VirtualService service) => service with
        {
            RealServers = [.. service.RealServers.Select(server => IsMeant(new(service, server)) ? server with { Drain = drain } : server)],
        };

        bool IsMeant(ServiceServer one) => names.Contains(one.Name);
    }
}
