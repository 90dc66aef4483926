using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Linux.Gate;

namespace ClusterPortal.Agent.Simulation.Hosts;

/// <summary>The sets of the filter's nftables layer, and the way of an IP packet through the rules that read them.</summary>
/// <param name="filtered">With <paramref name="open"/>, what the agent writes into new tables.</param>
internal sealed class SimulatedNftables(IReadOnlySet<IPAddress> filtered, IReadOnlySet<IPAddress> open) : INftSets
{
    private HashSet<IPAddress> _held = [];
    private HashSet<IPAddress> _open = [];
    private List<AddressPattern> _patterns4 = [];
    private List<AddressPattern> _patterns6 = [];
    private Instant _leaseEnd = Instant.Past;
    private Instant _allOpenEnd = Instant.Past;

    /// <value>When the kernel gets the transaction: timeouts count from here.</value>
    public Instant Now { get; set; }

    public bool Passes(IPAddress address, Instant now) =>
        now < _allOpenEnd || !FitsPattern(address) || (now < _leaseEnd && _open.Contains(address)) || !_held.Contains(address);

    public void Begin()
    {
        // No packet comes between the steps, so each can take effect at once.
    }

    public void ReplaceTables()
    {
        (_held, _open, _leaseEnd, _allOpenEnd) = ([.. filtered], [.. open], Instant.Past, Instant.Past);
        _patterns4 = AddressPattern.Covering(_held.Where(vip => !IsIPv6(vip)));
        _patterns6 = AddressPattern.Covering(_held.Where(IsIPv6));
    }

    public void AddOpen(List<IPAddress> addresses) => _open.UnionWith(addresses);

    public void DeleteOpen(List<IPAddress> addresses) => _open.ExceptWith(addresses);

    public void FlushOpen() => _open.Clear();

    public void AddLease(TimeSpan timeout) => _leaseEnd = Now + timeout;

    public void DeleteLease() => FlushLease();

    public void FlushLease() => _leaseEnd = Instant.Past;

    public void AddAllOpen(TimeSpan timeout) => _allOpenEnd = Now + timeout;

    public void FlushAllOpen() => _allOpenEnd = Instant.Past;

    private static bool IsIPv6(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6;

    private bool FitsPattern(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out var length);
        var word = BinaryPrimitives.ReadUInt32BigEndian(bytes[(length - sizeof(uint))..]);
        foreach (var pattern in IsIPv6(address) ? _patterns6 : _patterns4)
        {
            if ((word & pattern.Mask) == pattern.Value && (pattern.AnyOf == 0 || (word & pattern.AnyOf) != 0))
                return true;
        }

        return false;
    }
}
