using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Linux;

namespace ClusterPortal.Tests.Support;

internal sealed class MemoryAnnouncer(MemoryLinks links) : IAnnouncer
{
    private const int Kept = 1000;

    private readonly Lock _lock = new();
    private readonly Queue<(string Interface, IPAddress Address)> _announcements = [];

    public IReadOnlyList<(string Interface, IPAddress Address)> Announcements
    {
        get
        {
            lock (_lock)
                return [.. _announcements];
        }
    }

    public Func<string, IPAddress, IReadOnlyList<PhysicalAddress>> Neighbours { get; set; } = (_, _) => [];

    public void Announce(string interfaceName, IReadOnlyList<IPAddress> addresses, Func<IPAddress, bool> allowed)
    {
        foreach (var address in addresses.Where(allowed))
        {
            links.Find(interfaceName, $"announce {address} on {interfaceName}");
            lock (_lock)
            {
                _announcements.Enqueue((interfaceName, address));
                if (_announcements.Count > Kept)
                    _announcements.Dequeue();
            }
        }
    }

    public ILookup<IPAddress, PhysicalAddress> WhoHas(string interfaceName, IReadOnlyList<IPAddress> addresses, TimeSpan wait)
    {
        var own = links.List().Select(link => link.HardwareAddress).ToHashSet();
        return addresses.SelectMany(Ask).ToLookup(claim => claim.Address, claim => claim.Hardware);

        IEnumerable<(IPAddress Address, PhysicalAddress Hardware)> Ask(IPAddress address)
        {
            links.Find(interfaceName, $"ask who has {address} on {interfaceName}");
            return Neighbours(interfaceName, address).Except(own).Select(hardware => (address, hardware));
        }
    }
}
