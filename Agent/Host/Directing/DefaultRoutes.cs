using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>The default route of a real server of masquerading. What it replaces comes back when it goes.</summary>
internal sealed class DefaultRoutes(IRoutes routes, DirectorMemory memory)
{
    private const int Exists = 17; // EEXIST, asm-generic/errno-base.h

    /// <summary>Answers what others had made of it.</summary>
    /// <exception cref="KernelException">The gateway is not to be had; the route that was there is there again.</exception>
    public IEnumerable<Sentence> Keep(IPAddress gateway)
    {
        var wanted = Default(gateway, on: null);
        // The kernel lists the one that holds first: the smallest metric.
        var first = routes.List().FirstOrDefault(r => r.Destination.Equals(wanted.Destination));
        if (first is not null && wanted.IsPartOf(first))
            return [];
        var known = !memory.Notes.Gateways.TryAdd(gateway.ToString(), null);
        memory.Write();
        Set(wanted, first);
        var drift = first is null
            ? (Sentence)$"the default route is missing, expected {wanted}"
            : $"the default route is {first}, expected {wanted}";
        return known ? [drift] : [];
    }

    public void Restore(IPAddress gateway)
    {
        routes.Remove(Default(gateway, on: null));
        if (memory.Notes.Gateways.GetValueOrDefault(gateway.ToString()) is { } former)
            routes.Add(Default(former.Gateway is { } via ? IPAddress.Parse(via) : null, former.Interface, gateway.AddressFamily));
        memory.Notes.Gateways.Remove(gateway.ToString());
        memory.Write();
    }

    private void Set(NetworkRoute wanted, NetworkRoute? first)
    {
        try
        {
            routes.Add(wanted);
        }
        catch (KernelException e) when (e.Errno == Exists && first is not null)
        {
            // Of the same metric there can be only one.
            memory.Notes.Gateways[wanted.Gateway!.ToString()] ??= new FormerRoute(first.Gateway?.ToString(), first.Interface);
            memory.Write();
            routes.Remove(first);
            try
            {
                routes.Add(wanted);
            }
            catch (KernelException)
            {
                routes.Add(first);
                throw;
            }
        }
    }

    private static NetworkRoute Default(IPAddress? gateway, string? on, AddressFamily family = AddressFamily.Unspecified) =>
        new(new IPNetwork((gateway?.AddressFamily ?? family) is AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0), gateway, on);
}
