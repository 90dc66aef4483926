using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Linux.Interop;
using ClusterPortal.Agent.Linux.Netlink;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>Addresses by rtnetlink(7).</summary>
internal sealed class LinuxAddresses(NetlinkClient route, LinuxLinks links) : IAddresses
{
    /// <summary>Messages of one batch: at most 112 bytes each, in a request of 8 KiB.</summary>
    private const int BatchLength = 64;

    private delegate void Write(NetlinkWriter writer, uint sequence, int index, int place);

    public IReadOnlyList<(InterfaceAddress Address, TimeSpan? Lifetime)> ListWithLifetimes()
    {
        var names = links.List().ToDictionary(link => link.Index, link => link.Name);
        var found = route.Collect(AddressMessage.WriteDump, AddressMessage.Read, "list addresses");
        var addresses = new List<(InterfaceAddress, TimeSpan?)>(found.Count);
        foreach (var address in found)
        {
            // An interface that came between the two dumps is seen the next time.
            if (!names.TryGetValue(address.Index, out var name))
                continue;
            var label = address.Label == name ? null : address.Label;
            addresses.Add((new InterfaceAddress(name, address.Address, address.PrefixLength, address.Broadcast, label), address.Lifetime));
        }

        return addresses;
    }

    public IReadOnlyList<string?> InterfacesFor(IReadOnlyList<IPAddress> addresses)
    {
        // A real server's loopback or tunnel device may hold the very address (IPv6 makes a route of it): there are no neighbours.
        const int ethernet = 6;
        var names = links.List().Where(link => !link.Loopback && link.HardwareAddress.GetAddressBytes().Length == ethernet).ToDictionary(link => link.Index, link => link.Name);
        // A network on an interface's own link: no gateway between. A default route without gateway is none either.
        var connected = route.Collect(RouteMessage.WriteDump, ReadConnected, "list routes")
            .Where(r => names.ContainsKey(r.Index)).ToList();
        var byNetwork = connected.OrderBy(r => r.Metric).ToLookup(r => r.Destination, r => names[r.Index]);
        var lengths = connected.Select(r => r.Destination.PrefixLength).Distinct().OrderDescending().ToList();
        return [.. addresses.Select(address => lengths.Where(length => length <= AddressRules.Bits(address))
            .SelectMany(length => byNetwork[AddressRules.Network(address, length)]).FirstOrDefault())];

        static KernelRoute? ReadConnected(NetlinkMessage message) =>
            RouteMessage.Read(message) is { Gateway: null, Destination.PrefixLength: > 0 } found ? found : null;
    }

    public void Set(InterfaceAddress address, TimeSpan? lifetime)
    {
        if (SetAll([new AddressSetting(address, lifetime)])[0] is { } refusal)
            throw refusal;
    }

    public bool Remove(InterfaceAddress address)
    {
        var removal = RemoveAll([address])[0];
        return removal.Refusal is { } refusal ? throw refusal : removal.WasThere;
    }

    public IReadOnlyList<KernelException?> SetAll(IReadOnlyList<AddressSetting> settings)
    {
        foreach (var setting in settings)
            AddressRules.Check(setting.Address, setting.Lifetime);
        return Change(
            [.. settings.Select(s => s.Address)],
            (writer, sequence, index, place) => AddressMessage.WriteSet(writer, sequence, index, settings[place]),
            address => $"add address {address.Address}/{address.PrefixLength} to {address.Interface}",
            promote: false);
    }

    public IReadOnlyList<AddressRemoval> RemoveAll(IReadOnlyList<InterfaceAddress> addresses)
    {
        foreach (var address in addresses)
            AddressRules.Check(address, null);
        var refusals = Change(
            addresses,
            (writer, sequence, index, place) => AddressMessage.WriteDelete(writer, sequence, index, addresses[place]),
            address => $"remove address {address.Address}/{address.PrefixLength} from {address.Interface}",
            promote: true);
        // ENXIO: IPv6 is switched off on the interface, which took its addresses.
        const int noSuchAddress = 6;
        return Array.ConvertAll(refusals, refusal => new AddressRemoval(
            refusal is null, refusal?.Errno is Errno.AddressNotAvailable or Errno.NoDevice or noSuchAddress ? null : refusal));
    }

    public void Watch(Action<AddressChanges> changed, CancellationToken cancellationToken)
    {
        using var notices = new AddressNotices();
        notices.Watch(changed, cancellationToken);
    }

    private KernelException?[] Change(
        IReadOnlyList<InterfaceAddress> addresses, Write write, Func<InterfaceAddress, string> asked, bool promote)
    {
        var refusals = new KernelException?[addresses.Count];
        var byInterface = Enumerable.Range(0, addresses.Count).GroupBy(place => addresses[place].Interface, StringComparer.Ordinal);
        foreach (var batch in byInterface.SelectMany(places => places.Chunk(BatchLength)))
        {
            var first = asked(addresses[batch[0]]);
            try
            {
                var index = links.Find(addresses[batch[0]].Interface, first).Index;
                if (promote
                    && batch.Any(place => addresses[place] is { Address.AddressFamily: AddressFamily.InterNetwork, PrefixLength: < 32 }))
                    route.Request((request, sequence) => LinkMessage.WritePromoteSecondaries(request, sequence, index), first)
                        .OrThrow(first);
                route.Exchange(batch.Length, (request, from) => WriteBatch(request, from, index, batch, write),
                    (at, answer) => Refuse(batch[at], answer.Errno, answer.Explanation), first);
            }
            catch (KernelException e)
            {
                foreach (var place in batch)
                    Refuse(place, e.Errno, e.Explanation);
            }
        }

        return refusals;

        void Refuse(int place, int errno, string? explanation) =>
            refusals[place] = new KernelException(asked(addresses[place]), errno, explanation);
    }

    private static void WriteBatch(NetlinkRequest request, uint sequence, int index, int[] batch, Write write)
    {
        var writer = request.Writer();
        var last = 0;
        foreach (var place in batch)
        {
            last = request.Length;
            write(writer, sequence++, index, place);
        }

        request.AddFlags(last, NetlinkConstants.Acknowledge);
    }
}
