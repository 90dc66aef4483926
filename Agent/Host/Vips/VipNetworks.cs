using System.Net;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Finds what keeps clients from the VIPs that this node holds, and moves nothing: a missing carrier that is not tracked, and a prefix
/// that is too short. Used by one thread, except for <see cref="Warnings"/>.
/// </summary>
internal sealed class VipNetworks(IKernel kernel, Func<IReadOnlyList<InterfaceAddress>> held)
{
    private const int MostNamed = 5;

    /// <summary>A router's table is large, so it is read only while a network is suspect, and at most once in so many looks.</summary>
    private const int LooksPerReading = 60;

    private volatile IReadOnlyList<string> _warnings = [];
    private HashSet<(string Interface, IPNetwork Network)> _networks = [];
    private List<string> _shadows = [];
    private int _looks;

    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>The route from which a network that is directly connected to an interface takes destinations; null: none.</summary>
    /// <param name="routes">Without the VIP's own. Any other to the same network stays ahead of it, which has a high metric.</param>
    public static NetworkRoute? ShadowedBy(IPNetwork network, string name, IEnumerable<NetworkRoute> routes) =>
        routes.Where(r => r.Destination.PrefixLength <= network.PrefixLength && r.Destination.Contains(network.BaseAddress))
            .MaxBy(r => r.Destination.PrefixLength) is { } best
        && best.Destination.PrefixLength < network.PrefixLength && (best.Gateway is not null || best.Interface != name) ? best : null;

    public void Look()
    {
        try
        {
            var vips = held();
            var networks = vips.Select(vip => (vip.Interface, vip.Network())).ToHashSet();
            if (!networks.SetEquals(_networks) || ++_looks >= LooksPerReading)
                (_shadows, _networks, _looks) = (Shadows(networks, vips), networks, 0);
            _warnings = [.. Carriers(vips), .. _shadows];
        }
        catch (KernelException)
        {
            // The last findings stand until the next look.
        }
    }

    private IEnumerable<string> Carriers(IReadOnlyList<InterfaceAddress> vips)
    {
        var places = vips.ToLookup(vip => vip.Interface, StringComparer.Ordinal);
        return
            from link in places.Count == 0 ? [] : kernel.Links.List()
            where places.Contains(link.Name) && !(link.Up && link.Carrier)
            let named = string.Join(", ", places[link.Name].Take(MostNamed).Select(vip => vip.Address))
            select NodeWarning.Of(NodeWarning.NoCarrier, $"{link.Name}: {named}");
    }

    /// <summary>
    /// A VIP in a network of its own takes it from the default route on purpose. One whose network surrounds the host's does not.
    /// </summary>
    private List<string> Shadows(HashSet<(string Interface, IPNetwork Network)> networks, IReadOnlyList<InterfaceAddress> vips)
    {
        if (networks.Count == 0)
            return [];
        var addresses = vips.Select(vip => vip.Address).ToHashSet();
        var own = kernel.Addresses.List().Where(a => !addresses.Contains(a.Address)).Select(a => a.Network()).Distinct().ToList();
        var wide = networks.Where(vip => !own.Contains(vip.Network) && own.Exists(host => host.PrefixLength > vip.Network.PrefixLength
            && !IsSingle(host) && vip.Network.Contains(host.BaseAddress))).ToList();
        var routes = wide.Count == 0 ? [] : kernel.Routes.List();
        return
        [
            .. from vip in wide
               let others = routes.Where(r => !(r.Destination == vip.Network && r.Gateway is null && r.Interface == vip.Interface))
               let route = ShadowedBy(vip.Network, vip.Interface, others)
               where route is not null
               select NodeWarning.Of(NodeWarning.RouteShadowed,
                   $"{vip.Network}: counts as directly connected to {vip.Interface}, and no longer follows the route {route}"),
        ];
    }

    private static bool IsSingle(IPNetwork network) => network.PrefixLength == network.BaseAddress.GetAddressBytes().Length * 8;
}
