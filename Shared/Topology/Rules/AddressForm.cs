using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>Addresses of a topology: written out in full, without prefix and port.</summary>
internal static class AddressForm
{
    public static IPAddress? Parse(string? text) => text is not null ? Addresses.ParseOctal(text) : null;

    /// <summary>The address, or null and an error.</summary>
    public static IPAddress? Check(string? text, string pointer, Findings findings)
    {
        var address = Parse(text);
        if (!Ambiguous(text, pointer, findings) && address is null)
            findings.Error(pointer, "not-an-address", Mistake(text));
        return address;
    }

    /// <summary>Reports an address or a network that has two readings. A cluster that was stored with it keeps the octal one.</summary>
    public static bool Ambiguous(string? network, string pointer, Findings findings)
    {
        if (network?.Split('/')[0] is not { } text || !Addresses.IsAmbiguous(text))
            return false;
        if (Parse(text) is { } address && findings.IsStored(text))
            findings.Warning(pointer, "leading-zero", $"{text} is read as octal and means {address}. Write it without the leading zero.");
        else
            findings.Error(pointer, "leading-zero", Addresses.Readings(text));
        return text == network;
    }

    public static bool IsIpv6(IPAddress address) => address.AddressFamily is AddressFamily.InterNetworkV6;

    private static Sentence Mistake(string? text)
    {
        var hasSuffix = text is not null && (text.Contains('/', StringComparison.Ordinal) || HasPort(text));
        if (hasSuffix)
            return $"\"{text}\" is not a valid IPv4 or IPv6 address. Omit the prefix length and port.";
        return $"\"{text}\" is not a valid IPv4 or IPv6 address, such as 192.0.2.10 or 2001:db8::10.";
    }

    private static bool HasPort(string text) => IPEndPoint.TryParse(text, out var endpoint) && endpoint.Port > 0;
}
