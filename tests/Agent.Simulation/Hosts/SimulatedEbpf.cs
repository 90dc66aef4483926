using System.Buffers.Binary;
using System.Net;
using ClusterPortal.Agent.Linux.Gate;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>The maps of the filter's eBPF layer, and the way of a packet through the programs that read them.</summary>
internal sealed class SimulatedEbpf
{
    private readonly Dictionary<IPAddress, bool> _entries = [];
    private readonly int[] _counters = new int[VipCounters.Count];

    public bool Passes(IPAddress address, bool leased)
    {
        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out var length);
        var counter = _counters[BinaryPrimitives.ReadUInt16BigEndian(bytes[(length - sizeof(ushort))..]) & (VipCounters.Count - 1)];
        return counter == 0 || ((uint)counter < VipCounters.ClosedWeight && leased)
            || !_entries.TryGetValue(address, out var open) || (open && leased);
    }

    public void Follow(IReadOnlySet<IPAddress> filtered, IReadOnlySet<IPAddress> open)
    {
        foreach (var address in _entries.Keys.Where(address => !filtered.Contains(address)).ToList())
            Write(address, open: null);
        foreach (var address in filtered)
            Write(address, open.Contains(address));
    }

    /// <param name="open">Null deletes the entry.</param>
    public void Write(IPAddress address, bool? open)
    {
        bool? former = _entries.TryGetValue(address, out var present) ? present : null;
        if (former == open)
            return;
        VipCounters.Update(_counters, address.GetAddressBytes(), former, open);
        if (open is null)
            _entries.Remove(address);
        else
            _entries[address] = open.Value;
    }
}
