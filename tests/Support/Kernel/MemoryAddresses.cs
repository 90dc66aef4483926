using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Agent.Linux.Route;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Tests.Support;

internal sealed class MemoryAddresses(MemoryClock clock, MemoryLinks links) : IAddresses
{
    private readonly Lock _lock = new();
    private readonly List<Entry> _entries = [];
    private Action<IPAddress>? _removed;

    private sealed record Entry(InterfaceAddress Address, TimeSpan End);

    public IReadOnlyList<InterfaceAddress> List() => [.. ListWithLifetimes().Select(listed => listed.Address)];

    public IReadOnlyList<(InterfaceAddress Address, TimeSpan? Lifetime)> ListWithLifetimes()
    {
        lock (_lock)
        {
            Expire();
            return _entries.ConvertAll(entry => (entry.Address, entry.End == TimeSpan.MaxValue ? (TimeSpan?)null : entry.End - clock.Now));
        }
    }

    public IReadOnlyList<string?> InterfacesFor(IReadOnlyList<IPAddress> addresses)
    {
        var networks = List().Where(a => links.Find(a.Interface) is { Loopback: false }).OrderByDescending(a => a.PrefixLength).ToList();
        return [.. addresses.Select(address => networks.Find(a => Contains(a, address))?.Interface)];
    }

    public void Set(InterfaceAddress address, TimeSpan? lifetime)
    {
        AddressRules.Check(address, lifetime);
        links.Find(address.Interface, $"add address {address.Address}/{address.PrefixLength} to {address.Interface}");
        var end = lifetime is { } time ? clock.Now + TimeSpan.FromSeconds(Math.Ceiling(time.TotalSeconds)) : TimeSpan.MaxValue;
        lock (_lock)
        {
            Expire();
            var at = IndexOf(address);
            // The kernel renews the lifetime of what is there and leaves its label and broadcast address as they are.
            if (at >= 0)
                _entries[at] = _entries[at] with { End = end };
            else
                _entries.Add(new Entry(address with { Label = address.Label == address.Interface ? null : address.Label }, end));
        }
    }

    public bool Remove(InterfaceAddress address)
    {
        AddressRules.Check(address, null);
        lock (_lock)
        {
            Expire();
            var at = IndexOf(address);
            if (at < 0)
                return false;
            _entries.RemoveAt(at);
        }

        _removed?.Invoke(address.Address);
        return true;
    }

    public IReadOnlyList<KernelException?> SetAll(IReadOnlyList<AddressSetting> settings) => [.. settings.Select(TrySet)];

    public IReadOnlyList<AddressRemoval> RemoveAll(IReadOnlyList<InterfaceAddress> addresses) =>
        [.. addresses.Select(address => new AddressRemoval(Remove(address)))];

    public void Watch(Action<AddressChanges> changed, CancellationToken cancellationToken)
    {
        _removed += Removed;
        try
        {
            links.Watch(link => changed(new() { Disturbed = link.Carrier ? [] : [link.Index] }), cancellationToken);
        }
        finally
        {
            _removed -= Removed;
        }

        void Removed(IPAddress address) => changed(new() { Removed = [address] });
    }

    public void RemoveAll(string interfaceName)
    {
        lock (_lock)
            _entries.RemoveAll(entry => entry.Address.Interface == interfaceName);
    }

    private static bool Contains(InterfaceAddress network, IPAddress address)
    {
        // A lone IPv4 address makes no network in the main table; a lone IPv6 address does.
        if (network.Address.AddressFamily == AddressFamily.InterNetwork && network.PrefixLength == 32)
            return false;
        return network.PrefixLength != 0 && AddressRules.Network(network.Address, network.PrefixLength).Contains(address);
    }

    private KernelException? TrySet(AddressSetting setting)
    {
        try
        {
            Set(setting.Address, setting.Lifetime);
            return null;
        }
        catch (KernelException e)
        {
            return e;
        }
    }

    private int IndexOf(InterfaceAddress address) => _entries.FindIndex(entry => entry.Address.Interface == address.Interface
        && entry.Address.PrefixLength == address.PrefixLength && entry.Address.Address.Equals(address.Address));

    private void Expire() => _entries.RemoveAll(entry => entry.End <= clock.Now);
}
