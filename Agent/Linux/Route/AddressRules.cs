using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Networking;

namespace ClusterPortal.Agent.Linux.Route;

/// <summary>What every implementation refuses before asking.</summary>
internal static class AddressRules
{
    private const int LabelLength = 15; // IFNAMSIZ 16 with its NUL, linux/if.h

    public static int Bits(IPAddress address) => address.AddressFamily == AddressFamily.InterNetworkV6 ? 128 : 32;

    public static IPNetwork Network(IPAddress address, int prefixLength)
    {
        var bytes = address.GetAddressBytes();
        for (var i = 0; i < bytes.Length; i++)
            bytes[i] &= (byte)(0xff << (8 - Math.Clamp(prefixLength - (i * 8), 0, 8)));
        return new IPNetwork(new IPAddress(bytes), prefixLength);
    }

    /// <exception cref="ArgumentException">The address cannot be meant: says which part.</exception>
    public static void Check(InterfaceAddress address, TimeSpan? lifetime)
    {
        var longest = Bits(address.Address);
        if (address.PrefixLength < 0 || address.PrefixLength > longest)
            throw new ArgumentException($"{address.Address}/{address.PrefixLength}: the prefix length is 0 to {longest}.", nameof(address));
        if (address.Label is { } label && (longest == 128 || label.Length > LabelLength || label.Length == 0))
            throw new ArgumentException($"{address.Address}: a label is for IPv4 and has 1 to {LabelLength} characters, not '{label}'.", nameof(address));
        if (address.Broadcast is { } broadcast && (longest == 128 || broadcast.AddressFamily != AddressFamily.InterNetwork))
            throw new ArgumentException($"{address.Address}: a broadcast address is for IPv4, not {broadcast}.", nameof(address));
        if (lifetime is { } time && time < TimeSpan.FromSeconds(1))
            throw new ArgumentException($"{address.Address}: a lifetime is at least one second, not {time}.", nameof(lifetime));
    }
}
