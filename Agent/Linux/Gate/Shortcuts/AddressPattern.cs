using System.Buffers.Binary;
using System.Net;
using System.Numerics;

namespace ClusterPortal.Agent.Linux.Gate;

/// <summary>
/// A test of the last 32 bits of an address that tells most other addresses from VIPs. nftables evaluates masks and equality inline,
/// while a set or a range costs several calls.
/// </summary>
/// <param name="Mask">These bits equal <paramref name="Value"/>.</param>
/// <param name="AnyOf">At least one of these bits is set; 0: no such condition.</param>
internal sealed record AddressPattern(uint Mask, uint Value, uint AnyOf)
{
    private const int MostExact = 4;

    /// <summary>Each of the addresses matches one of the patterns. Others may match too.</summary>
    public static List<AddressPattern> Covering(IEnumerable<IPAddress> addresses)
    {
        var words = new HashSet<uint>();
        var (lowest, inAny, inAll) = (uint.MaxValue, 0u, uint.MaxValue);
        var exact = new List<AddressPattern>();
        foreach (var address in addresses)
        {
            var word = BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes().AsSpan(^sizeof(uint)));
            (lowest, inAny, inAll) = (Math.Min(lowest, word), inAny | word, inAll & word);
            if (exact.Count <= MostExact && words.Add(word))
                exact.Add(new AddressPattern(uint.MaxValue, word, AnyOf: 0));
        }

        if (exact.Count <= MostExact)
            return exact;

        // Routers and hosts tend to have the low addresses of a network. No VIP is below the highest varying bit of the lowest VIP.
        var varying = inAny ^ inAll;
        var anyOf = lowest == inAll ? 0 : varying & (uint.MaxValue << BitOperations.Log2(lowest & varying));
        return [new AddressPattern(~varying, inAll, anyOf)];
    }
}
