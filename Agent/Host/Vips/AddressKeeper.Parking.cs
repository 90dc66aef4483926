using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>VIPs that wait behind the closed filter, so that adding and removing many is no part of a move's downtime.</summary>
public sealed partial class AddressKeeper
{
    /// <summary>Well within the 2 s for which an address lives without a lease.</summary>
    private static readonly TimeSpan BeforeStart = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan AfterStop = TimeSpan.FromMilliseconds(100);

    public void Stage(IReadOnlyList<InterfaceAddress> addresses, Action done) => _worker.Post(() =>
    {
        var held = Set;
        var staged = WithoutNewRoutes([.. addresses.Where(address => !held.Contains(address.Address))]);
        AddNow(staged); // the start reports what the kernel refuses
        Park(staged, BeforeStart);
        done();
    });

    public void RemoveSoon(IReadOnlyList<InterfaceAddress> addresses, Action accepted) => _worker.Post(() =>
    {
        Park(addresses, AfterStop);
        accepted();
    });

    /// <summary>Waits for it, before the filter goes. False: that took too long.</summary>
    public bool RemoveParked(TimeSpan longest)
    {
        var removed = new TaskCompletionSource();
        _worker.Post(() =>
        {
            RemoveParked(Instant.Never);
            removed.SetResult();
        });
        return removed.Task.Wait(longest);
    }

    private void Park(IEnumerable<InterfaceAddress> addresses, TimeSpan time)
    {
        var until = LeaseClock.Now + time;
        Find(addresses).ForEach(address => address.ParkedUntil = until);
        _worker.PostAt(until, () => RemoveParked(until));
    }

    private void RemoveParked(Instant dueBy)
    {
        if (RemoveNow([.. All.Where(a => a.ParkedUntil <= dueBy).Select(a => a.Address)]) is { Count: > 0 } refused)
            Park(refused.Keys, AddressLifetimes.RenewInterval);
    }

    /// <returns>Those that still have to be added.</returns>
    private List<InterfaceAddress> Unpark(IReadOnlyList<InterfaceAddress> addresses)
    {
        var missing = new List<InterfaceAddress>();
        foreach (var address in addresses)
        {
            if (_held.TryGetValue(address, out var held) && held is { ParkedUntil: not null, MissingSince: null })
                held.ParkedUntil = null;
            else
                missing.Add(address);
        }

        // One may be parked with another prefix length or label, and its later removal would take the new address along.
        var wanted = missing.Select(address => address.Address).ToHashSet();
        RemoveNow([.. All.Where(a => a.ParkedUntil is not null && wanted.Contains(a.Address.Address)).Select(a => a.Address)]);
        return missing;
    }

    /// <summary>A route to a new network would take the host's own traffic, with a source address that the filter drops.</summary>
    private List<InterfaceAddress> WithoutNewRoutes(List<InterfaceAddress> addresses)
    {
        try
        {
            var connected = _kernel.Routes.List().Where(r => r.Gateway is null).Select(r => (r.Interface, r.Destination)).ToHashSet();
            return addresses.FindAll(address => address.PrefixLength == 8 * address.Address.GetAddressBytes().Length
                || connected.Contains((address.Interface, address.Network())));
        }
        catch (KernelException)
        {
            return [];
        }
    }
}
