using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>Where VIPs belong on this host.</summary>
public static class ServiceAddresses
{
    /// <param name="link">Null: it does not exist.</param>
    public static LinkState StateOf(Link? link) => link switch
    {
        null => LinkState.Missing,
        { Up: false } => LinkState.Down,
        { Carrier: false } => LinkState.NoCarrier,
        _ => LinkState.Up,
    };

    /// <summary>
    /// Where each resource belongs now, in their order. Reads the links once, and the routes once if a resource names no interface:
    /// not for the loop's thread.
    /// </summary>
    public static IReadOnlyList<ResolvedAddress> ResolveAll(IReadOnlyList<IpResource> resources, IKernel kernel)
    {
        var parsed = resources
            .Select(r => (Resource: r, Address: IPAddress.TryParse(r.Address, out var address) ? address : null)).ToList();
        var unnamed = parsed.Where(p => p.Resource.Device is null).Select(p => p.Address).OfType<IPAddress>().Distinct().ToList();
        try
        {
            var links = kernel.Links.List().DistinctBy(l => l.Name, StringComparer.Ordinal)
                .ToDictionary(l => l.Name, StringComparer.Ordinal);
            var routed = unnamed.Zip(unnamed.Count > 0 ? kernel.Addresses.InterfacesFor(unnamed) : [])
                .ToDictionary(pair => pair.First, pair => pair.Second);
            return parsed.ConvertAll(p => Place(p.Resource, p.Address, routed, links));
        }
        catch (KernelException e)
        {
            return parsed.ConvertAll(p => new ResolvedAddress(p.Resource, null, null, e.Said));
        }
    }

    /// <summary>Where to probe them. A probe from a virtual MAC would draw the owner's traffic, so the parent interface counts.</summary>
    internal static IEnumerable<InterfaceAddress> OnWires(List<IpResource> vips, IKernel kernel) =>
        (vips.Count == 0 ? [] : ResolveAhead(vips.ConvertAll(vip => vip with { VirtualMac = null }), kernel))
            .Where(place => place.State == LinkState.Up).Select(place => place.Address!).Where(place => !RouteClaims.IsRouted(place));

    /// <summary>
    /// Where they will belong once started in this order: one that names no interface may be in the network of an earlier one.
    /// </summary>
    internal static List<ResolvedAddress> ResolveAhead(IReadOnlyList<IpResource> resources, IKernel kernel)
    {
        var (places, networks) = (ResolveAll(resources, kernel).ToList(), new Dictionary<IPNetwork, Link>());
        for (var i = 0; i < places.Count; i++)
        {
            if (places[i] is { Address: { } placed, Link: { } link })
            {
                networks.TryAdd(placed.Network(), link);
            }
            else if (places[i].Resource is { Device: null } vip && IPAddress.TryParse(vip.Address, out var address)
                && networks.FirstOrDefault(network => network.Key.Contains(address)).Value is { } earlier)
            {
                var links = new Dictionary<string, Link>(StringComparer.Ordinal) { [earlier.Name] = earlier };
                places[i] = Place(vip, address, new() { [address] = earlier.Name }, links);
            }
        }

        return places;
    }

    /// <summary>
    /// Where each resource's address is set now, or else where it belongs. On a loopback it is a real server's, not the VIP.
    /// </summary>
    public static IReadOnlyDictionary<IpResource, InterfaceAddress> Locate(IReadOnlyList<IpResource> resources, IKernel kernel)
    {
        var found = new Dictionary<IpResource, InterfaceAddress>();
        if (resources.Count == 0)
            return found;
        var loopbacks = kernel.Links.List().Where(l => l.Loopback).Select(l => l.Name).ToHashSet(StringComparer.Ordinal);
        var set = kernel.Addresses.List().Where(a => !loopbacks.Contains(a.Interface)).ToLookup(a => a.Address);
        foreach (var (resource, belongs, _, _) in ResolveAll(resources, kernel).Cast<AddressPlace>())
        {
            var places = set[IPAddress.Parse(resource.Address)];
            var exact = places.FirstOrDefault(a => a.Interface == belongs?.Interface && a.PrefixLength == belongs.PrefixLength);
            if ((exact ?? places.FirstOrDefault() ?? belongs) is { } address)
                found[resource] = address;
        }

        return found;
    }

    private static ResolvedAddress Place(
        IpResource resource, IPAddress? address, Dictionary<IPAddress, string?> routed, Dictionary<string, Link> links)
    {
        if (address is null)
            return new ResolvedAddress(resource, null, null, $"{resource.Address} is not a valid address");
        if ((resource.Device ?? routed[address]) is not { } name)
        {
            // A link that is set down loses its routes, and its IPv6 addresses too.
            return new ResolvedAddress(resource, null, null,
                $"the link to {address} is down, or no interface has its network; in that case name one in the resource {resource.Name}");
        }

        var prefix = resource.PrefixLength ?? (address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetwork ? 32 : 128);
        var broadcast = IPAddress.TryParse(resource.Broadcast, out var parsed) ? parsed : null;
        var placed = new InterfaceAddress(name, address, prefix, broadcast, resource.Label);
        return new ResolvedAddress(resource, placed, links.GetValueOrDefault(name), null);
    }
}

/// <param name="Link">The address's interface; null when it does not exist.</param>
public sealed record ResolvedAddress(IpResource Resource, InterfaceAddress? Address, Link? Link, Sentence? Trouble)
    : AddressPlace(Resource, Address, ServiceAddresses.StateOf(Link), Trouble)
{
    public override bool IsTunnel => Link is { NoArp: true };
}
