using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Loop;

/// <summary>Tells the core which interfaces carry heartbeats and clients, and whether they have a carrier.</summary>
/// <param name="tell">Must return at once. It is called in the order of the changes.</param>
internal sealed class LinkUses(IKernel kernel, string node, Action<LinksChanged> tell)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, bool> _carriers = new(StringComparer.Ordinal);

    /// <summary>By path and by VIP. A network manager removes addresses with the carrier, so the last known interface stays.</summary>
    private Dictionary<string, string> _paths = new(StringComparer.Ordinal);
    private Dictionary<string, string> _needs = new(StringComparer.Ordinal);
    private List<HostLink> _told = [];

    /// <value>An interface for heartbeats or clients has no carrier, or is gone.</value>
    public bool LacksLink
    {
        get
        {
            lock (_lock)
                return _told.Exists(link => !link.Carrier && (link.Heartbeats || link.Clients));
        }
    }

    /// <summary>Before the loop learns of the change in any other way, because that may restart a failed group.</summary>
    public void Changed(Link link)
    {
        lock (_lock)
        {
            _carriers[link.Name] = link is { Up: true, Carrier: true };
            Tell(_told);
        }
    }

    /// <summary>From one thread at a time.</summary>
    /// <exception cref="KernelException">The links, addresses or routes cannot be read.</exception>
    public void Learn(ClusterTopology topology)
    {
        var (links, addresses) = (kernel.Links.List(), kernel.Addresses.List());
        var paths = topology.Paths.Where(path => path.Kind != PathKind.Serial && path.Interface != LocalInterfaces.None);
        _paths = Remember(_paths, paths.Select(path => (path.Name, path.Interface ?? InterfaceOf(path, topology, addresses))));
        var needs = topology.Groups.SelectMany(HostNeeds.Of).Select(need => need.Address).Where(need => need.Routed != true).ToList();
        _needs = Remember(_needs, ServiceAddresses.ResolveAll(needs, kernel)
            .Select(place => ($"{place.Resource.Name} {place.Resource.Address}", place.Resource.Device ?? place.Address?.Interface)));
        var (heartbeats, clients) = (_paths.Values.ToHashSet(StringComparer.Ordinal), _needs.Values.ToHashSet(StringComparer.Ordinal));
        var lit = links.Where(link => link is { Up: true, Carrier: true }).Select(link => link.Name).ToHashSet(StringComparer.Ordinal);
        var present = links.Select(link => link.Name).ToHashSet(StringComparer.Ordinal);
        lock (_lock)
        {
            var names = heartbeats.Concat(clients)
                .Concat(addresses.Where(address => !address.Address.IsIPv6LinkLocal).Select(address => address.Interface))
                .Concat(_told.Where(link => !link.Carrier && present.Contains(link.Name)).Select(link => link.Name))
                .Except(links.Where(link => link.Loopback).Select(link => link.Name), StringComparer.Ordinal).Order(StringComparer.Ordinal);
            foreach (var gone in _carriers.Where(known => !known.Value && !present.Contains(known.Key)).ToList())
                _carriers.Remove(gone.Key);
            Tell([.. names.Select(name => new HostLink(name, lit.Contains(name), heartbeats.Contains(name), clients.Contains(name)))]);
        }
    }

    private static Dictionary<string, string> Remember(Dictionary<string, string> before, IEnumerable<(string Key, string? Link)> found)
    {
        var now = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (key, link) in found)
        {
            if ((link ?? before.GetValueOrDefault(key)) is { } name)
                now[key] = name;
        }

        return now;
    }

    private string? InterfaceOf(HeartbeatPath path, ClusterTopology topology, IReadOnlyList<InterfaceAddress> addresses)
    {
        if (IPAddress.TryParse(path.Network, out var network))
            return kernel.Addresses.InterfaceFor(network);
        var declared = topology.Nodes.FirstOrDefault(n => n.Name == node)?.Addresses.FirstOrDefault(a => a.Path == path.Name);
        return IPAddress.TryParse(declared?.Address, out var own) ? addresses.FirstOrDefault(a => a.Address.Equals(own))?.Interface : null;
    }

    /// <summary>The kernel's notifications outrank a listing, which may be older than the last of them.</summary>
    private void Tell(List<HostLink> links)
    {
        var now = links.ConvertAll(link => link with { Carrier = _carriers.GetValueOrDefault(link.Name, link.Carrier) });
        if (!now.SequenceEqual(_told))
            tell(new LinksChanged(_told = now));
    }
}
