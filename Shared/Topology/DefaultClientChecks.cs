using System.Globalization;
using System.Text.RegularExpressions;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Topology;

/// <summary>
/// Checks of the TCP ports that a topology names. Observers derive them and nothing stores them, so releases before 0.4.0 can read an
/// imported topology.
/// </summary>
public static partial class DefaultClientChecks
{
    /// <summary>A group that declares a check, for itself or for one of its services, gets no other.</summary>
    public static ClusterTopology Add(ClusterTopology topology)
    {
        ArgumentNullException.ThrowIfNull(topology);
        var declared = topology.Groups.SelectMany(group => ClientCheck.Of(topology, group)).ToList();
        var decided = declared.Select(check => check.Group.Name).ToHashSet(StringComparer.Ordinal);
        var left = ClientCheck.MostChecks - declared.Count;
        List<Group> groups = [.. topology.Groups.Select(group =>
            !decided.Contains(group.Name) && group.ClientCheck is null && PortOf(group) is { } port && IsTolerant(port) && left-- > 0
            ? group with { ClientCheck = new() { Port = port } }
            : group)];
        var tested = groups.Where(group => !decided.Contains(group.Name)).SelectMany(group => IpvsCompiler.ServicesOf(topology, group)
                .Where(service => IsTestable(service) && ClientCheck.VipOf(group, service) is not null))
            .Take(left).Select(service => service.Name).ToHashSet(StringComparer.Ordinal);
        return topology with
        {
            Groups = groups,
            VirtualServices = [.. topology.VirtualServices.Select(s => tested.Contains(s.Name) ? s with { ClientCheck = new() } : s)],
        };
    }

    /// <summary>With persistence, an observer would stay on one real server for ever, also while that server is drained.</summary>
    private static bool IsTestable(VirtualService service) =>
        service is { Protocol: IpvsProtocol.Tcp, Address: not null, Persistence: null, Check.Service: not "mysql" }
        && IsTolerant(service.Port) && service.RealServers.All(server => server.Port == 0 || IsTolerant(server.Port));

    /// <summary>SSH and MySQL servers lock out a host that keeps connecting without signing in.</summary>
    private static bool IsTolerant(int port) => port is > 0 and <= ushort.MaxValue and not (22 or 3306);

    /// <summary>Of several VIPs, the topology does not say which has the port.</summary>
    private static int? PortOf(Group group) => group.Resources.Count(resource => resource is IpResource) != 1 ? null
        : group.Resources.OfType<OcfResource>().Select(PortOf).Concat(GroupConditions.Of(group).OfType<ScriptCondition>().Select(PortOf))
            .Select(text => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : (int?)null)
            .FirstOrDefault(port => port is not null);

    /// <summary>The defaults are those of the agents' scripts.</summary>
    private static string? PortOf(OcfResource resource) => resource.Type switch
    {
        "apache" or "nginx" => resource.Parameters.GetValueOrDefault("port")
            ?? LocalPort(resource.Parameters.GetValueOrDefault("statusurl", "")) ?? "80",
        "pgsql" => resource.Parameters.GetValueOrDefault("pgport", "5432"),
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
