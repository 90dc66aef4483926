using System.Net;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Reads the entries of virtual_ipaddress, which follow ip-address(8).</summary>
internal static class KeepalivedAddresses
{
    private static readonly string[] WithValue =
        ["brd", "broadcast", "dev", "label", "scope", "peer", "preferred_lft", "metric", "track_group"];

    /// <summary>Null if the entry is skipped; its line then has a warning.</summary>
    /// <param name="advertised">It is not among the excluded addresses, so it must be of the instance's family.</param>
    public static IpResource? Vip(Statement entry, VrrpInstance instance, bool advertised)
    {
        var options = KeepalivedOptions.Read(entry, skip: 0, WithValue);
        var parts = (options.Bare.FirstOrDefault() ?? "").Split('/', 2);
        if (KeepalivedValues.Address(parts[0]) is not { } address || IPAddress.IsLoopback(address) || Multicasting.IsGroup(address)
            || address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
        {
            entry.Lose($"{entry.Name} is not a valid host address, so the line is skipped.");
            return null;
        }

        options.Bare.RemoveAt(0);
        entry.Line.Applied($"An address of the group.");
        if (advertised && instance.Vips.Any() && instance.IsIpv6 != address.IsIpv6())
        {
            entry.Line.Warning(entry.Words[0].Column,
                $"keepalived 2 skips an address of another family than the instance's first one. The import sets it.");
        }

        var (device, label, broadcast) = (options["dev"], options["label"], options["brd", "broadcast"]);
        var vip = new IpResource
        {
            Name = "ip-" + ImportedNames.Plain(address.ToString()),
            Address = address.ToString(),
            PrefixLength = parts.Length == 2 ? Prefix(entry, parts[1], address) : null,
            Interface = (device is null ? null : Interface(entry, device)) ?? instance.Interface ?? instance.File.Globals.DefaultInterface,
            Label = label is { Length: > 0 and <= 15 } && !address.IsIpv6() ? label : null,
            Broadcast = address.IsIpv6() ? null : KeepalivedValues.Address(broadcast)?.ToString(),
        };
        if (options.Flag("no_track") || (!instance.TracksInterface && vip.Interface == instance.Interface))
            vip = vip with { TrackCarrier = false };
        options.WarnOfRest(entry, options["scope"] is null or "global" or "universe" || address.IsIpv6() ? null : "scope",
            label != vip.Label ? "label" : null, broadcast is null or "+" || vip.Broadcast is not null ? null : "brd");
        return vip;
    }

    /// <summary>Null, with an error, for what cannot be an interface.</summary>
    public static string? Interface(Statement statement, string name)
    {
        if (KeepalivedValues.IsInterface(name))
            return name;
        if (name.Split(':') is [var device, _] && KeepalivedValues.IsInterface(device))
        {
            statement.Line.Warning(statement.Column, $"{name} is a label, not an interface. The import uses {device}.");
            return device;
        }

        statement.Line.Error(statement.Column,
            $"\"{name}\" is not a valid interface name: use 1 to 15 characters without spaces, slashes or colons.");
        return null;
    }

    private static int? Prefix(Statement entry, string text, IPAddress address)
    {
        if (KeepalivedValues.Integer(text) is > 0 and var length && length <= (address.IsIpv6() ? 128 : 32))
            return (int)length;
        entry.Line.Warning(entry.Words[0].Column,
            $"{text} is not a prefix length. As in keepalived, the address gets a host prefix, such as /32.");
        return null;
    }
}
