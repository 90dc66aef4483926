using System.Net;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Topology;

/// <summary>What a node must show before it gets a group.</summary>
public enum TargetScope
{
    /// <summary>The service runs without the VIP, and passes the clients' check.</summary>
    Service,

    /// <summary>A standby database accepts connections. It may refuse the clients' requests until its promotion.</summary>
    Listener,

    /// <summary>The firewall admits the port. Nothing listens there yet, so a refused connection is a pass.</summary>
    Firewall,

    /// <summary>The same, where a hook or a program may open the port only when the group starts.</summary>
    FirewallOnceOpen,
}

/// <summary>
/// A check of a group's port at the own address of a node that does not run the group. Its failure counts only if the owner passes the
/// same check, because a service may listen on the VIP alone, or admit only clients.
/// </summary>
/// <param name="Client">Its port is set, and its address is not.</param>
public sealed record TargetCheck(ClientCheck Client, TargetScope Scope)
{
    public string Group => Client.Group.Name;

    public int Port => Client.Port;

    public static IEnumerable<TargetCheck> Of(ClusterTopology declared)
    {
        var topology = DefaultClientChecks.Add(EnabledResources.Of(declared));
        return topology.Groups.Where(IsTested).SelectMany(group => Of(topology, group));
    }

    /// <summary>Nothing starts, or becomes the leader, when the group arrives.</summary>
    public static bool IsBare(Group group) => group.Resources.All(resource => resource is IpResource) && group.Notify is null or []
        && group.Conditions?.Any(condition => condition.Leader == true) != true;

    /// <summary>Of each heartbeat path. Those nearest to the VIP come first, because they are most likely behind the same rules.</summary>
    public IEnumerable<(string Owner, string Target)> Addresses(ClusterTopology topology, string owner, string target) =>
        from own in topology.Nodes.Where(node => node.Name == owner).SelectMany(node => node.Addresses)
        from its in topology.Nodes.Where(node => node.Name == target).SelectMany(node => node.Addresses)
        where own.Path == its.Path && IPAddress.IsValid(own.Address) && IPAddress.IsValid(its.Address)
        orderby its.Address.AsSpan().CommonPrefixLength(Client.Address) descending
        select (own.Address, its.Address);

    /// <summary>At a director's own address no virtual service takes the connection, so it does not count as a client.</summary>
    public static IEnumerable<ClientCheck> VirtualPorts(ClusterTopology topology, Group group) =>
        from service in IpvsCompiler.ServicesOf(topology, @group)
        where service is { Protocol: IpvsProtocol.Tcp, Port: > 0, ClientCheck: not { Type: CheckType.Off or CheckType.Ping } }
        let vip = ClientCheck.VipOf(@group, service)
        where vip is not null
        select new ClientCheck(@group, service, DefaultClientChecks.Connect, vip);

    private static bool IsTested(Group group) => ClientCheck.IsTested(group) && group.ClientCheck?.Type != CheckType.Ping;

    private static IEnumerable<TargetCheck> Of(ClusterTopology topology, Group group)
    {
        var scope = ScopeOf(topology, group);
        var checks = ClientCheck.Of(topology, group).Where(one => one.Check.Type is CheckType.Connect or CheckType.Negotiate).ToList();
        if (scope == TargetScope.Service)
        {
            var replaced = checks.Where(one => one.Service is null).SelectMany(one => DefaultClientChecks.ReplacedBy(one, topology));
            return checks.Select(one => DefaultClientChecks.HealthPathBeside(one) ?? one).Concat(replaced)
                .Select(one => Aim(one, one.Check, scope));
        }

        var ports = checks.Where(one => one.Service is null).Concat(VirtualPorts(topology, group)).DistinctBy(one => one.Port);
        return ports.Where(one => DefaultClientChecks.IsTolerant(one.Port)).Select(one => Aim(one, DefaultClientChecks.Connect, scope));
    }

    private static TargetCheck Aim(ClientCheck client, HealthCheck check, TargetScope scope) =>
        new(client with { Service = null, Check = check with { Address = null, Port = client.Port } }, scope);

    private static TargetScope ScopeOf(ClusterTopology topology, Group group)
    {
        var together = topology.Groups.Where(other => Names(group, other.Name) || Names(other, group.Name)).Append(group).ToList();
        if (together.TrueForAll(IsBare))
            return TargetScope.Service;
        if (together.Exists(MayOpenPorts))
            return TargetScope.FirewallOnceOpen;
        return group.Resources.Any(resource => resource is PrimaryResource) ? TargetScope.Listener : TargetScope.Firewall;
    }

    private static bool Names(Group group, string other) => group.Constraints.Any(tie => tie.Group == other);

    /// <summary>A clone runs on the standby already.</summary>
    private static bool MayOpenPorts(Group group) => group.Notify?.Any(hook => hook.On == NotifyEvent.Start) == true
        || group.Resources.Where(one => !one.OnEveryMember)
            .Any(one => one is not (IpResource or RouteResource or DirectorResource or PrimaryResource));
}
