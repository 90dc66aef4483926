using System.Net;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips.Bgp;

/// <summary>
/// A route to each VIP, on which BIRD can try an export filter. They draw no traffic: no rule looks at their kernel table, and BIRD
/// learns them into tables that no session exports. For one thread.
/// </summary>
internal sealed class TestRoutes(IKernel kernel)
{
    private const uint KernelTable = 25_456;

    /// <summary>Addresses for documentation. A filter that passes one of them and rejects a VIP does so because of its address.</summary>
    private static readonly IPAddress[] Controls = [IPAddress.Parse("198.51.100.255"), IPAddress.Parse("2001:db8:ffff::ffff")];

    private IReadOnlyList<IPAddress> _kept = [];

    public static string TableOf(string family) => "clusterportal_test_" + family;

    public static IEnumerable<string> BirdConfig()
    {
        yield return "# A standby tries the export filter on the routes in these tables. Never export them.";
        foreach (var family in (string[])["ipv4", "ipv6"])
        {
            yield return $$"""
                {{family}} table {{TableOf(family)}};
                protocol kernel {{TableOf(family)}}_routes {
                  kernel table {{KernelTable}};
                  learn;
                  {{family}} { table {{TableOf(family)}}; import all; export none; };
                }
                """;
        }
    }

    /// <param name="present">Those that BIRD has, perhaps from an earlier process. Null: it reads none, so none is kept.</param>
    public void Keep(IEnumerable<IPAddress> vips, IReadOnlyList<IPAddress>? present)
    {
        var before = _kept.Union(present ?? []);
        _kept = present is null ? [] : [.. vips.Union(Controls)];
        foreach (var vip in before.Except(_kept))
            Try(() => kernel.Routes.Remove(RouteTo(vip)));
        foreach (var vip in _kept.Except(present ?? []))
            Try(() => kernel.Routes.Add(RouteTo(vip)));
    }

    private static NetworkRoute RouteTo(IPAddress vip) =>
        new(new IPNetwork(vip, vip.GetAddressBytes().Length * 8), Gateway: null, BgpRouting.RouteDevice) { Table = KernelTable };

    private static void Try(Action change)
    {
        try
        {
            change();
        }
        catch (KernelException)
        {
            // The filter is not tried for this VIP until a later round succeeds.
        }
    }
}
