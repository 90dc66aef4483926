using System.Net;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Which TCP connections end when VIPs leave this host. Those that it has as a real server (DR, TUN) do not: the next owner's IPVS
/// brings their packets back here.
/// </summary>
internal static class StrandedConnections
{
    private const int EveryPort = 0;

    /// <returns>A test of a connection's local end.</returns>
    public static Func<IPEndPoint, bool> Of(IReadOnlySet<IPAddress> vips, ClusterTopology topology, IAddresses addresses)
    {
        var listed = addresses.List();
        var own = listed.Select(one => one.Address).ToHashSet();
        var balanced = (from declared in topology.Groups
                        from service in IpvsCompiler.ServicesOf(topology, declared)
                        from vip in IpvsCompiler.Key(service).Address is { } address ? [address] : VipsOf(declared)
                        select (Vip: vip, Service: service)).ToList();
        var continued = balanced.Where(one => IsServedHere(one.Service, own))
            .Select(one => (one.Vip, Port: (int)IpvsCompiler.Key(one.Service).Port)).ToHashSet();
        // A copy on lo that the topology does not explain belongs to a table that another program keeps, such as ldirectord.
        continued.UnionWith(listed.Where(one => one.Interface is "lo" or "tunl0").Select(one => one.Address)
            .Except(balanced.Select(one => one.Vip)).Except(topology.Groups.Where(g => g.ProbePort is not null).SelectMany(VipsOf))
            .Select(vip => (vip, EveryPort)));
        return local => vips.Contains(local.Address)
            && !continued.Contains((local.Address, local.Port)) && !continued.Contains((local.Address, EveryPort));
    }

    private static IEnumerable<IPAddress> VipsOf(Group group) =>
        group.Resources.OfType<IpResource>().Select(vip => IPAddress.Parse(vip.Address));

    private static bool IsServedHere(VirtualService service, HashSet<IPAddress> own) =>
        IpvsCompiler.Key(service).Protocol == IpvsProtocol.Tcp
        && service.RealServers.Where(server => server.Forwarding != ForwardingMethod.Masq).Select(server => IPAddress.Parse(server.Address))
            .Any(address => own.Contains(address) && !IPAddress.IsLoopback(address));
}
