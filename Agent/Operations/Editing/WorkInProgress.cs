using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Editing;

/// <summary>
/// Drains, maintenance, stops and a node's time out of service are stored in the topology, but they describe work that is going on now.
/// A rollback and an <see cref="AppliedFile"/> leave them as they are.
/// </summary>
internal static class WorkInProgress
{
    public static bool HasServer(VirtualService service) => service.RealServers.Any(server => server is { Drain: false, Weight: > 0 });

    /// <summary>The topology that is asked for, with the work that goes on in the current one.</summary>
    public static ClusterTopology Keep(ClusterTopology asked, ClusterTopology current)
    {
        var services = current.VirtualServices.ToLookup(service => service.Name, StringComparer.Ordinal);
        return WithStops(asked, current) with
        {
            Nodes = [.. asked.Nodes.Select(node =>
                current.Nodes.FirstOrDefault(n => n.Name == node.Name) is { } now ? WithState(node, now) : node)],
            VirtualServices = [.. asked.VirtualServices.Select(s => services[s.Name].FirstOrDefault() is { } now ? WithDrains(s, now) : s)],
        };
    }

    /// <summary>A resource is found by its name, also if it has moved to another group.</summary>
    public static ClusterTopology WithStops(ClusterTopology asked, ClusterTopology current)
    {
        var groups = current.Groups.ToLookup(group => group.Name, group => group.Disabled, StringComparer.Ordinal);
        var resources = current.Groups.SelectMany(group => group.Resources)
            .ToLookup(resource => resource.Name, resource => resource.Disabled, StringComparer.Ordinal);
        return asked with { Groups = [.. asked.Groups.Select(KeepStop)] };

        Group KeepStop(Group group) => group with
        {
            Disabled = groups[group.Name].FirstOrDefault(group.Disabled),
            Resources = [.. group.Resources.Select(one => one with { Disabled = resources[one.Name].FirstOrDefault(one.Disabled) })],
        };
    }

    private static Node WithState(Node asked, Node current)
    {
        var wasInOwnStandby = asked.Standby && asked.OutOfService?.Standby != true;
        return asked with
        {
            Maintenance = current.Maintenance,
            Standby = current.OutOfService is null ? wasInOwnStandby : current.Standby,
            OutOfService = current.OutOfService,
        };
    }

    /// <summary>Not if that would leave the service without a real server.</summary>
    private static VirtualService WithDrains(VirtualService asked, VirtualService current)
    {
        var drains = current.RealServers.ToLookup(s => IpvsCompiler.ServerName(current, s), s => s.Drain, StringComparer.Ordinal);
        var servers = asked.RealServers.Select(s =>
            s with { Drain = drains[IpvsCompiler.ServerName(asked, s)].FirstOrDefault(s.Drain) }).ToList();
        var kept = asked with { RealServers = servers };
        return HasServer(kept) ? kept : asked;
    }
}
