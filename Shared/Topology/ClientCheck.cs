using System.Net;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Topology;

/// <summary>The <c>clientCheck</c> of a group or virtual service, with the VIP and port that it goes to.</summary>
/// <param name="Service">Null: it is the group's.</param>
/// <param name="Address">As the group writes it.</param>
public sealed record ClientCheck(Group Group, VirtualService? Service, HealthCheck Check, string Address)
{
    /// <summary>
    /// In one topology. Each may cost every observer a connection a second, and an entry in its neighbour table.
    /// </summary>
    public const int MostChecks = 128;

    /// <value>0: it has none.</value>
    public int Port => Check.Port ?? (Service is { Port: > 0 } ? Service.Port : CheckServices.Port(Check.Service));

    /// <value>
    /// A health path is asked every second, unless its check sets an interval. The front page may be costly or rate-limited.
    /// </value>
    public TimeSpan Interval => TimeSpan.FromMilliseconds(
        AsksHealthPath(Check) && Check.IntervalMs == new HealthCheck().IntervalMs ? 1_000 : Math.Max(1_000, Check.IntervalMs));

    /// <summary>The virtual services whose IPVS table takes this check's connections.</summary>
    public IReadOnlyList<VirtualService> BalancedBy(ClusterTopology topology)
    {
        if (Check.Type == CheckType.Ping)
            return [];
        var services = IpvsCompiler.ServicesOf(topology, Group);
        var atAddress = services.Where(service => service.Address is null || IsSame(service.Address, Address));
        return [.. atAddress.Where(service => service.Port == 0 || service.Port == Port)];
    }

    internal static bool AsksHealthPath(HealthCheck check) =>
        check is { Type: CheckType.Negotiate, Service: "http" or "https", Request: not (null or "" or "/") };

    /// <summary>The group's VIPs are tested, provided that the cluster has to keep it running.</summary>
    public static bool IsTested(Group group) =>
        group is { Disabled: false, Unmanaged: not true, ClientCheck: not { Type: CheckType.Off } };

    public static bool IsIn(ClusterTopology topology)
    {
        return topology.Groups.Any(group => group.ClientCheck is not null) || topology.VirtualServices.Any(s => s.ClientCheck is not null);
    }

    /// <summary>The checks of a group and of the services that it directs.</summary>
    public static IEnumerable<ClientCheck> Of(ClusterTopology topology, Group group)
    {
        if (group.ClientCheck is { } own && VipOf(group, own.Address) is { } vip)
            yield return new(group, Service: null, own, vip);
        foreach (var service in group.Resources.Any(resource => resource is DirectorResource)
            ? IpvsCompiler.ServicesOf(topology, group) : [])
        {
            if (service.ClientCheck is { } check && VipOf(group, service) is { } address)
                yield return new(group, service, check, address);
        }
    }

    /// <summary>The VIP at which clients reach a service; null: the group does not have it.</summary>
    internal static string? VipOf(Group group, VirtualService service) => VipOf(group, service.Address ?? service.ClientCheck?.Address);

    /// <param name="address">Null: the first one.</param>
    internal static string? VipOf(Group group, string? address) => group.Resources.OfType<IpResource>().Select(vip => vip.Address)
        .FirstOrDefault(vip => address is null || vip == address || IsSame(vip, address));

    /// <summary>An IPv6 address has several spellings.</summary>
    internal static bool IsSame(string one, string other) => one == other || (one.Contains(':', StringComparison.Ordinal)
        && IPAddress.TryParse(one, out var first) && IPAddress.TryParse(other, out var second) && first.Equals(second));
}
