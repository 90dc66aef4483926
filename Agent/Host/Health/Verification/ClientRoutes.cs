using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Health.Verification;

/// <summary>
/// This node's routes, and which of them lead to clients. No observer on the VIP's own link can see that one is missing.
/// </summary>
internal sealed class ClientRoutes
{
    private const int MostRoutes = 128;
    private const int ClientsKept = 32;

    /// <summary>An administrator's session over a VPN is no service.</summary>
    private const int LeastConnections = 3;

    /// <summary>A route whose clients had gone before it was removed is no loss.</summary>
    private static readonly TimeSpan Recent = TimeSpan.FromMinutes(1);

    private readonly Dictionary<IPAddress, (Queue<IPAddress> Clients, IPNetwork Network, Instant At)> _byVip = [];
    private readonly Dictionary<IPNetwork, IPAddress> _used = [];
    private List<HostRoute>? _routes;
    private HashSet<IPAddress> _vips = [];
    private List<string> _moving = [];

    /// <value>Null: they are unknown.</value>
    public List<RouteReport>? Reports => _routes?.ConvertAll(route => new RouteReport($"{route.Network}", route.Gateway?.ToString())
    {
        Blocks = route.Blocks,
        UsedBy = _used.GetValueOrDefault(route.Network)?.ToString(),
        IsNeeded = !route.Blocks && (route.Network.PrefixLength == 0 || _used.ContainsKey(route.Network)) && !MovesWithGroup(route),
    });

    public void Follow(ClusterTopology topology)
    {
        var resources = topology.Groups.SelectMany(group => group.Resources).ToList();
        _vips = [.. resources.OfType<IpResource>().Select(vip => IPAddress.Parse(vip.Address))];
        _moving = [.. resources.OfType<RouteResource>().Select(route => route.Destination),
            .. resources.OfType<OcfResource>().Select(agent => agent.Parameters.GetValueOrDefault("destination")).OfType<string>()];
    }

    /// <param name="held">The VIPs that this node serves.</param>
    public void Update(IReadOnlyList<HostRoute>? routes, IReadOnlySet<IPAddress> held, Instant now)
    {
        // A route that blocks one host is a ban, and one without a gateway is a VIP's or a container's.
        var telling = routes?.Where(one => (one.Gateway is not null || !IsHost(one.Network)) && !one.Network.BaseAddress.IsIPv6LinkLocal)
            .Distinct().OrderBy(one => (-one.Network.PrefixLength, one.Blocks)).ToList();
        _routes = telling?.Count <= MostRoutes ? telling : null;
        foreach (var gone in _used.Keys.Where(network => _routes?.Exists(route => route.Network == network) == false))
            _used.Remove(gone);
        foreach (var (vip, _) in _byVip.Where(one =>
            !held.Contains(one.Key) || (now - one.Value.At > Recent && LostRoute(one.Key) is null)))
            _byVip.Remove(vip);
    }

    public bool IsRouted(IPAddress client) => Find(client) is { Blocks: false } and ({ Gateway: not null } or { Network.PrefixLength: 0 });

    /// <summary>A client behind a router has had an answer.</summary>
    public void Note(IPAddress vip, IPAddress client, Instant now)
    {
        var clients = _byVip.GetValueOrDefault(vip).Clients ?? [];
        clients.Enqueue(client);
        if (clients.Count >= LeastConnections)
            _used.TryAdd(Find(client)!.Network, vip);
        if (clients.Count > ClientsKept)
            clients.Dequeue();
        _byVip[vip] = (clients, Find(client)!.Network, now);
    }

    public IPNetwork? LostRoute(IPAddress vip) => _routes is not null && _byVip.TryGetValue(vip, out var known)
        && known.Clients.Count >= LeastConnections && known.Clients.All(client => Find(client) is not { Blocks: false })
        ? Find(known.Clients.Last())?.Network ?? known.Network
        : null;

    public void Forget(IPAddress vip) => _byVip.Remove(vip);

    private static bool IsHost(IPNetwork network) => network.PrefixLength == 8 * network.BaseAddress.GetAddressBytes().Length;

    private HostRoute? Find(IPAddress address) => _routes?.Find(route => route.Network.Contains(address));

    /// <summary>A resource adds it, or only a VIP puts this node into the gateway's network.</summary>
    private bool MovesWithGroup(HostRoute route) =>
        _moving.Exists(text => IPNetwork.TryParse(text, out var network) ? network == route.Network
            : IPAddress.TryParse(text, out var host) ? host.Equals(route.Network.BaseAddress) : route.Network.PrefixLength == 0)
        || (route.Gateway is { } gateway && (_vips.Contains(gateway) || (Find(gateway)?.Source is { } own && _vips.Contains(own))));
}
