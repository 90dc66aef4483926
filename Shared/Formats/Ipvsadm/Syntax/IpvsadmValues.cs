using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Ipvsadm.Syntax;

/// <summary>Reads the values of options. A bad value adds a fault.</summary>
/// <param name="exact">
/// As the C library reads them for ipvsadm: with signs, and short addresses such as 10.1. Otherwise those are typing errors, and
/// prefix lengths and well-known service names are understood.
/// </param>
/// <param name="findHost">The address of a host name.</param>
/// <param name="findPort">The port of a service name.</param>
internal sealed class IpvsadmValues(List<IpvsadmFault> faults, bool exact, Func<string, string?> findHost, Func<string, int?> findPort)
{
    /// <summary>A topology's weights have 16 bits.</summary>
    public (long Least, long Most) RangeOf(IpvsadmOption option) =>
        !exact && option.Name == "weight" ? (0, 65_535) : option.Spec.Range!.Value;

    public uint? Number(IpvsadmOption? option)
    {
        if (option?.Value is not { } text)
            return null;
        var styles = exact ? NumberStyles.AllowLeadingSign | NumberStyles.AllowLeadingWhite : NumberStyles.None;
        long? number = long.TryParse(text, styles, CultureInfo.InvariantCulture, out var digits) ? digits
            : !exact && option.Name == "tun-port" ? ServiceNames.Port(text) : null;
        if (RangeOf(option) is var (least, most) && number >= least && number <= most)
            return (uint)number;
        faults.Add(new(FaultKind.BadNumber, option));
        return null;
    }

    /// <summary>The kernel's names have 15 characters, and ipvsadm cuts longer ones.</summary>
    public string? Name(IpvsadmOption? option)
    {
        if (!exact)
            return option?.Value;
        return option?.Value is { Length: > 0 } text ? ProblemLimits.Cut(text, 15) : null;
    }

    public (IPAddress Address, ushort? Port)? Endpoint(IpvsadmOption option)
    {
        var (host, port) = Split(option.Value!);
        if (Address(host) is not { } address || (exact && option.Value!.All(char.IsAsciiDigit)))
            faults.Add(new(FaultKind.BadHost, option, host));
        else if (port is null)
            return (address, null);
        else if (Port(port) is { } number)
            return (address, (ushort)number);
        else
            faults.Add(new(FaultKind.BadPort, option, port));
        return null;
    }

    /// <summary>A prefix length for IPv6, a mask for IPv4.</summary>
    public uint Netmask(IpvsadmOption option, bool ipv6)
    {
        var mask = !exact ? WrittenMask(option.Value!, ipv6)
            : ipv6 ? Number(option with { Spec = option.Spec with { Range = (1, 128) } }) ?? 0
            : Address(option.Value!) is { AddressFamily: AddressFamily.InterNetwork } address
                ? BinaryPrimitives.ReadUInt32BigEndian(address.GetAddressBytes())
                : null;
        if (mask is null)
            faults.Add(new(FaultKind.BadNetmask, option));
        return mask ?? 0;
    }

    public IPAddress? MulticastGroup(IpvsadmOption option)
    {
        var group = !exact ? Addresses.Parse(option.Value!) : IPAddress.TryParse(option.Value, out var parsed) ? parsed : null;
        if (group is null || !(group.IsIPv6Multicast || group.GetAddressBytes() is [>= 224 and < 240, _, _, _]))
            faults.Add(new(FaultKind.BadGroup, option));
        return group;
    }

    public IpvsTunnelType? TunnelType(IpvsadmOption? option) => option?.Value switch
    {
        null or "ipip" => IpvsTunnelType.Ipip,
        "gue" => IpvsTunnelType.Gue,
        "gre" => IpvsTunnelType.Gre,
        _ => Bad<IpvsTunnelType>(FaultKind.BadTunnelType, option),
    };

    public IpvsSyncState? State(IpvsadmOption command) => command.Value switch
    {
        "master" => IpvsSyncState.Master,
        "backup" => IpvsSyncState.Backup,
        _ => Bad<IpvsSyncState>(FaultKind.BadState, command),
    };

    public IpvsServiceFlags SchedulerFlags(IpvsadmOption? option, string scheduler)
    {
        var flags = IpvsServiceFlags.None;
        foreach (var flag in option?.Value?.Split(',', exact ? StringSplitOptions.RemoveEmptyEntries : StringSplitOptions.None) ?? [])
        {
            if (!IpvsSchedulers.FlagNames.Contains(flag, StringComparer.Ordinal))
            {
                faults.Add(new(FaultKind.UnknownFlag, option!, flag));
                continue;
            }

            if (flag.Split('-')[0] is not "flag" and var owner && owner != scheduler)
                faults.Add(new(FaultKind.FlagOfAnotherScheduler, option!, flag));
            flags |= IpvsSchedulers.Flag(flag);
        }

        return flags;
    }

    private static uint? WrittenMask(string text, bool ipv6) =>
        Addresses.PrefixLength(text, ipv6 ? AddressFamily.InterNetworkV6 : AddressFamily.InterNetwork) is not (> 0 and var length) ? null
        : ipv6 ? (uint)length
        : uint.MaxValue << (32 - length);

    private T? Bad<T>(FaultKind kind, IpvsadmOption option)
        where T : struct
    {
        faults.Add(new(kind, option));
        return null;
    }

    private (string Host, string? Port) Split(string text)
    {
        if (!exact)
        {
            Addresses.SplitPort(text, out var host, out var port);
            return (host, port);
        }

        if (text.StartsWith('['))
            return text[1..].Split("]:", 2) is [var inside, var after] ? (inside, after) : ("", null);
        return text.LastIndexOf(':') is >= 0 and var colon && Addresses.Parse(text) is null
            ? (text[..colon], text[(colon + 1)..])
            : (text, null);
    }

    private IPAddress? Address(string host)
    {
        if (Addresses.Parse(host) is { } written)
            return written;
        if (exact && IPAddress.TryParse(host, out var shortened))
            return shortened.AddressFamily is AddressFamily.InterNetwork ? shortened : null;
        return (!exact || host.Length is > 0 and < 255) && findHost(host) is { } found ? Addresses.Parse(found) : null;
    }

    private int? Port(string text) =>
        (!exact ? ServiceNames.Port(text) : ushort.TryParse(text, CultureInfo.InvariantCulture, out var digits) ? digits : null)
        ?? findPort(text);
}
