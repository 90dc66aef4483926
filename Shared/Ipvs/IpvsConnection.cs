using System.Globalization;
using System.Net;

namespace ClusterPortal.Shared.Ipvs;

/// <summary>A line of <c>/proc/net/ip_vs_conn</c>.</summary>
/// <param name="Protocol">TCP, UDP, SCTP; IP for a template of persistence by mark.</param>
/// <param name="State">e.g. ESTABLISHED.</param>
/// <param name="Expires">Seconds until the kernel forgets it.</param>
/// <param name="Engine">Name and data of a persistence engine, when it has one.</param>
public sealed record IpvsConnection(string Protocol, IPEndPoint Client, IPEndPoint Virtual, IPEndPoint Destination, string State, uint Expires, string? Engine = null)
{
    /// <summary>
    /// Columns as net/netfilter/ipvs/ip_vs_conn.c prints them (ip_vs_conn_seq_show): addresses and ports in hexadecimal, IPv6 with colons.
    /// Null for the heading and for what is no such line.
    /// </summary>
    public static IpvsConnection? Parse(string line)
    {
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length < 9 || Endpoint(words[1], words[2]) is not { } client || Endpoint(words[3], words[4]) is not { } service || Endpoint(words[5], words[6]) is not { } destination)
            return null;
        return uint.TryParse(words[8], NumberStyles.None, CultureInfo.InvariantCulture, out var expires)
            ? new IpvsConnection(words[0], client, service, destination, words[7], expires, words.Length > 9 ? string.Join(' ', words[9..]) : null)
            : null;
    }

    private static IPEndPoint? Endpoint(string address, string port)
    {
        if (!ushort.TryParse(port, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number))
            return null;
        if (address.Contains(':', StringComparison.Ordinal))
            return IPAddress.TryParse(address, out var ipv6) ? new IPEndPoint(ipv6, number) : null;
        return uint.TryParse(address, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var ipv4)
            ? new IPEndPoint(new IPAddress([(byte)(ipv4 >> 24), (byte)(ipv4 >> 16), (byte)(ipv4 >> 8), (byte)ipv4]), number)
            : null;
    }
}
