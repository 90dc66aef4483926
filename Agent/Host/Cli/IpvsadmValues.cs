using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>The values of ipvsadm's options, with its limits and its messages.</summary>
internal static class IpvsadmValues
{
    public static uint Number(string? text, uint least, uint most, string otherwise) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign | NumberStyles.AllowLeadingWhite, CultureInfo.InvariantCulture, out var number)
        && number >= least && number <= most
            ? (uint)number
            : throw new IpvsadmException(otherwise);

    public static uint Seconds(string text, uint least) => Number(text, least, 31 * 86_400, $"invalid timeout value `{text}' specified");

    /// <param name="kind">virtual or real.</param>
    public static (IPAddress Address, ushort? Port) Endpoint(string text, string kind)
    {
        var (host, port) = text switch
        {
            ['[', ..] => text[1..].Split("]:", 2) is [var inside, var after] ? (inside, after) : ("", null),
            _ when Ipv6(text) is not null || !text.Contains(':', StringComparison.Ordinal) => (text, null),
            _ => (text[..text.LastIndexOf(':')], text[(text.LastIndexOf(':') + 1)..]),
        };
        var number = port is null ? null
            : ushort.TryParse(port, CultureInfo.InvariantCulture, out var digits) ? digits : (ushort?)SystemNames.Port(port);
        return text.All(char.IsAsciiDigit) || (Ipv6(host) ?? Ipv4(host)) is not { } address || (port is not null && number is null)
            ? throw new IpvsadmException($"illegal {kind} server address[:port] specified")
            : (address, number);
    }

    public static uint Netmask(string text, bool ipv6) => ipv6
        ? Number(text, 1, 128, "illegal ipv6 netmask specified")
        : BinaryPrimitives.ReadUInt32BigEndian(
            Ipv4(text)?.GetAddressBytes() ?? throw new IpvsadmException("illegal virtual server persistent mask specified"));

    public static IPAddress MulticastGroup(string text) =>
        IPAddress.TryParse(text, out var group) && (group.IsIPv6Multicast || group.GetAddressBytes() is [>= 224 and < 240, _, _, _])
            ? group
            : throw new IpvsadmException($"invalid IPv{(text.Contains(':', StringComparison.Ordinal) ? 6 : 4)} mcast-group `{text}'");

    public static IpvsTunnelType TunnelType(string? text) => text switch
    {
        "ipip" => IpvsTunnelType.Ipip,
        "gue" => IpvsTunnelType.Gue,
        "gre" => IpvsTunnelType.Gre,
        _ => throw new IpvsadmException("illegal tunnel type specified"),
    };

    public static IpvsServiceFlags SchedulerFlags(string text, string scheduler)
    {
        var flags = IpvsServiceFlags.None;
        foreach (var flag in text.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!IpvsSchedulers.FlagNames.Contains(flag, StringComparer.Ordinal))
                throw new IpvsadmException($"invalid scheduler flag `{flag}'");
            if (flag.Split('-')[0] is not "flag" and var owner && owner != scheduler)
                throw new IpvsadmException($"incompatible scheduler flag `{flag}'");
            flags |= IpvsSchedulers.Flag(flag);
        }

        return flags;
    }

    /// <summary>The kernel's names have 15 characters, and ipvsadm cuts longer ones.</summary>
    public static string Name(string text) => text[..Math.Min(text.Length, 15)];

    private static IPAddress? Ipv6(string text) => text.AsSpan().IndexOfAny('[', '%') < 0
        && IPAddress.TryParse(text, out var address) && address.AddressFamily == AddressFamily.InterNetworkV6 ? address : null;

    private static IPAddress? Ipv4(string text) =>
        IPAddress.TryParse(text, out var address) ? address.AddressFamily == AddressFamily.InterNetwork ? address : null
        : text.Length is > 0 and < 255 && SystemNames.Address(text) is { } resolved ? IPAddress.Parse(resolved) : null;
}
