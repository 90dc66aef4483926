using System.Buffers.Binary;
using System.Globalization;
using System.Net;

namespace ClusterPortal.Agent.Linux.Ipvs;

/// <summary>An address and port that need no allocation. An IPv4 address is mapped into IPv6 (RFC 4291 §2.5.5.2).</summary>
public readonly record struct RawEndpoint(UInt128 Address, ushort Port)
{
    internal static readonly UInt128 MappedIpv4 = 0xffff_0000_0000;

    public static UInt128 AddressOf(IPAddress address)
    {
        return BinaryPrimitives.ReadUInt128BigEndian(address.MapToIPv6().GetAddressBytes());
    }
}

/// <summary>
/// The columns of a line of <c>/proc/net/ip_vs_conn</c> that a filter needs. Parsing allocates nothing, because the garbage of a large
/// table would cause collections, and each of those stops the heartbeat's thread.
/// </summary>
public readonly ref struct ConnectionLine
{
    private const int Ipv4Digits = 8;

    public ReadOnlySpan<byte> Protocol { get; private init; }

    public RawEndpoint Client { get; private init; }

    public RawEndpoint Virtual { get; private init; }

    public RawEndpoint Destination { get; private init; }

    public ReadOnlySpan<byte> State { get; private init; }

    /// <summary>False for the heading. The format is that of ip_vs_conn_seq_show.</summary>
    internal static bool TryParse(ReadOnlySpan<byte> rest, out ConnectionLine line)
    {
        line = default;
        var protocol = NextWord(ref rest);
        if (NextEndpoint(ref rest) is not { } client
            || NextEndpoint(ref rest) is not { } service
            || NextEndpoint(ref rest) is not { } server)
        {
            return false;
        }

        line = new() { Protocol = protocol, Client = client, Virtual = service, Destination = server, State = NextWord(ref rest) };
        return true;
    }

    private static RawEndpoint? NextEndpoint(scoped ref ReadOnlySpan<byte> rest)
    {
        var address = ParseAddress(NextWord(ref rest));
        var hasPort = ushort.TryParse(NextWord(ref rest), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var port);
        return address is { } number && hasPort ? new RawEndpoint(number, port) : null;
    }

    /// <summary>IPv4 is eight hexadecimal digits. IPv6 is never abbreviated here, so its colons can be skipped.</summary>
    private static UInt128? ParseAddress(ReadOnlySpan<byte> text)
    {
        UInt128 address = 0;
        foreach (var character in text)
        {
            if (character == ':')
                continue;
            if (!char.IsAsciiHexDigit((char)character))
                return null;
            var digit = character <= '9' ? character - '0' : char.ToLowerInvariant((char)character) - 'a' + 10;
            address = (address << 4) | (uint)digit;
        }

        return text.Length == Ipv4Digits ? RawEndpoint.MappedIpv4 | address : address;
    }

    private static ReadOnlySpan<byte> NextWord(scoped ref ReadOnlySpan<byte> rest)
    {
        rest = rest.TrimStart((byte)' ');
        var end = rest.IndexOf((byte)' ');
        var word = end < 0 ? rest : rest[..end];
        rest = rest[word.Length..];
        return word;
    }
}
