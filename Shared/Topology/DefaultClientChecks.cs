using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Topology;

/// <summary>Checks of the TCP ports that a topology names. Observers derive them, and nothing stores them.</summary>
public static partial class DefaultClientChecks
{
    /// <summary>Far below common rate limits, and soon enough to withdraw a wrong "served" within ten seconds.</summary>
    public const int IntervalMs = 5_000;

    /// <value>Of a virtual service's own port.</value>
    public static HealthCheck Connect => new() { IntervalMs = IntervalMs };

    /// <summary>
    /// The nodes' checks. None passes through IPVS, where it would count as a client: in the table, for the scheduler and in a drain.
    /// </summary>
    public static ClusterTopology Add(ClusterTopology topology)
    {
        var completed = AddForProbe(topology);
        var groups = topology.Groups.Zip(completed.Groups, (written, derived) => IsBalanced(derived, topology) ? written : derived);
        return topology with { Groups = [.. groups] };
    }

    /// <summary>
    /// A probe is a client, so it also tests virtual services. A group that declares a check, for itself or for one of its services, gets
    /// no other.
    /// </summary>
    internal static ClusterTopology AddForProbe(ClusterTopology topology)
    {
        var declared = topology.Groups.SelectMany(group => ClientCheck.Of(topology, group)).ToList();
        var decided = declared.Select(check => check.Group.Name).ToHashSet(StringComparer.Ordinal);
        var left = ClientCheck.MostChecks - declared.Count;
        List<Group> groups = [.. topology.Groups.Select(group =>
            !decided.Contains(group.Name) && group.ClientCheck is null && CheckOf(group, topology) is { Port: { } port } check
            && IsTolerant(port) && left-- > 0
            ? group with { ClientCheck = check }
            : group)];
        var tested = groups.Where(group => !decided.Contains(group.Name)).SelectMany(group => IpvsCompiler.ServicesOf(topology, group)
                .Where(service => IsTestable(service) && ClientCheck.VipOf(group, service) is not null))
            .Take(left).Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        return topology with
        {
            Groups = groups,
            VirtualServices = [.. topology.VirtualServices.Select(s => tested.Contains(s.Name) ? s with { ClientCheck = Connect } : s)],
        };
    }

    /// <summary>The path of a condition on the port of a group's rare check, which can be asked more often than that.</summary>
    public static ClientCheck? HealthPathBeside(ClientCheck rare)
    {
        return ConditionCheck.OfServers(rare.Group).Where(condition => rare.Service is null && condition.Port == rare.Port)
            .Select(condition => rare with { Check = CheckOf(condition) })
            .FirstOrDefault(one => ClientCheck.AsksHealthPath(one.Check) && one.Check.Request != rare.Check.Request
                && one.Interval < rare.Interval);
    }

    /// <summary>The default check that a group's own one has replaced, if clients may still use its port, as 80 beside 443.</summary>
    internal static IEnumerable<ClientCheck> ReplacedBy(ClientCheck declared, ClusterTopology topology)
    {
        var intervalMs = (int)declared.Interval.TotalMilliseconds;
        return ConditionCheck.OfOwnServers(declared.Group, topology).Where(CanAskVip).Take(1)
            .Where(condition => condition.Port != declared.Port && CheckServices.IsUsualPort(condition.Port) && IsTolerant(condition.Port))
            .Select(condition => declared with { Check = CheckOf(condition) with { IntervalMs = intervalMs } });
    }

    /// <summary>The group has a condition with a request, from which its VIP's default check is made.</summary>
    internal static bool DeclaresHealthPath(Group group, ClusterTopology topology) =>
        ConditionCheck.OfOwnServers(group, topology).FirstOrDefault()?.Check.Type == CheckType.Negotiate;

    private static bool IsBalanced(Group group, ClusterTopology topology) =>
        ClientCheck.Of(topology, group).Any(check => check.Service is null && check.BalancedBy(topology).Count > 0);

    private static HealthCheck? CheckOf(Group group, ClusterTopology topology) =>
        ConditionCheck.OfOwnServers(group, topology).FirstOrDefault(CanAskVip) is { } condition
            && ClientCheck.VipOf(group, address: null) is { }
            ? CheckOf(condition)
            : PortOf(group, topology) is { } port ? Connect with { Port = port } : null;

    private static HealthCheck CheckOf(ConditionCheck condition)
    {
        var check = SignsIn(condition.Check) ? Connect : condition.Check;
        return check with
        {
            Port = condition.Port,
            TimeoutMs = Math.Max(check.TimeoutMs, Connect.TimeoutMs),

            // One more, because a check's default interval stands for one that is not set.
            IntervalMs = Math.Max(condition.Condition.IntervalMs + 1, ClientCheck.AsksHealthPath(check) ? 0 : IntervalMs),
        };
    }

    /// <summary>
    /// An account may be valid only on the node itself, and failed sign-ins get a node banned, with its heartbeats. So the VIP gets
    /// only a connection.
    /// </summary>
    private static bool SignsIn(HealthCheck check) => check is not { Login: null, Password: null, Secret: null };

    private static bool CanAskVip(ConditionCheck condition) => !SignsIn(condition.Check) || !CheckServices.UsesUdp(condition.Check);

    /// <summary>With persistence, an observer would stay on one real server for ever, also while that server is drained.</summary>
    private static bool IsTestable(VirtualService service) =>
        service is { Protocol: IpvsProtocol.Tcp, Address: not null, Persistence: null, Check.Service: not "mysql" }
        && IsTolerant(service.Port) && service.RealServers.All(server => server.Port == 0 || IsTolerant(server.Port));

    /// <summary>SSH and MySQL servers lock out a host that keeps connecting without signing in.</summary>
    internal static bool IsTolerant(int port) => port is > 0 and <= ushort.MaxValue and not (22 or 3306);

    /// <summary>Of several VIPs, the topology does not say which has the port.</summary>
    private static int? PortOf(Group group, ClusterTopology topology) =>
        group.Resources.Count(resource => resource is IpResource) != 1 ? null
        : group.Resources.OfType<OcfResource>().Select(PortOf).Concat(GroupConditions.Of(group).OfType<ScriptCondition>().Select(PortOf))
            .Concat(FollowedServers(group, topology).Select(PortOf))
            .Select(text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : (int?)null)
            .FirstOrDefault(port => port is not null);

    /// <summary>Servers in other groups: the clone behind a primary, and what a VIP with no server of its own is colocated with.</summary>
    private static IEnumerable<OcfResource> FollowedServers(Group group, ClusterTopology topology)
    {
        var isLone = group.Resources.All(resource => resource is IpResource or RouteResource);
        var colocated = group.Constraints.Where(constraint => isLone && constraint.Kind == ConstraintKind.With)
            .SelectMany(constraint => topology.Groups.Where(one => one.Name == constraint.Group)).SelectMany(one => one.Resources);
        return group.Resources.OfType<PrimaryResource>().Concat(colocated).Select(resource => resource is PrimaryResource primary
            ? topology.Groups.SelectMany(one => one.Resources).FirstOrDefault(clone => clone.Name == primary.Of)
            : resource).OfType<OcfResource>();
    }

    /// <summary>The defaults are those of the agents' scripts.</summary>
    private static string? PortOf(OcfResource resource) => resource.Type switch
    {
        "apache" or "nginx" => resource.Parameters.GetValueOrDefault("port")
            ?? LocalPort(resource.Parameters.GetValueOrDefault("statusurl", "")) ?? "80",
        "pgsql" or "pgsqlms" => resource.Parameters.GetValueOrDefault("pgport", "5432"),
        "redis" => resource.Parameters.GetValueOrDefault("port", "6379"),
        _ => null,
    };

    private static string? PortOf(ScriptCondition script) => script.Reverse ? null : LocalPort(string.Join(' ', script.Command));

    private static string? LocalPort(string text) => LocalServer().Match(text) is not { Success: true } found ? null
        : found.Groups["port"] is { Success: true } port ? port.Value
        : found.Groups["tls"].Success ? "443" : "80";

    [GeneratedRegex(@"(http(?<tls>s)?://(localhost|127\.0\.0\.1)(:(?<port>[0-9]+))?"
        + @"|(/dev/tcp/|\bnc( -\w+)* )(localhost|127\.0\.0\.1)[/ ](?<port>[0-9]+))(?![\w.:-])", RegexOptions.ExplicitCapture, 5_000)]
    private static partial Regex LocalServer();
}
