using System.Buffers.Binary;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// The eBPF layer's counters, which spare most packets the lookup. The last bits of a key select one. It is the sum of
/// <see cref="OpenWeight"/> for each open entry with those bits and <see cref="ClosedWeight"/> for each other one.
/// </summary>
internal static class VipCounters
{
    public const int Count = 4_096;
    public const int OpenWeight = 1;
    public const int ClosedWeight = 1 << 16;

    /// <summary>Follows the change of one entry, in a single store because the programs read meanwhile.</summary>
    /// <param name="wasOpen">Null: there was no entry.</param>
    /// <param name="isOpen">Null: the entry is deleted.</param>
    public static void Update(Span<int> counters, ReadOnlySpan<byte> key, bool? wasOpen, bool? isOpen)
    {
        ref var counter = ref counters[BinaryPrimitives.ReadUInt16BigEndian(key[^sizeof(ushort)..]) % Count];
        Volatile.Write(ref counter, counter + Weight(isOpen) - Weight(wasOpen));
    }

    private static int Weight(bool? open) => open is null ? 0 : open.Value ? OpenWeight : ClosedWeight;
}
