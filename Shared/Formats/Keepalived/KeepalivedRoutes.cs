using System.Net;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>Reads the entries of virtual_routes and virtual_rules, which follow ip-route(8) and ip-rule(8).</summary>
internal static class KeepalivedRoutes
{
    /// <summary>keepalived gives the first rule without a preference this one, and counts down.</summary>
    private const int FirstPriority = 16_384;

    private static readonly string[] RouteOptions =
    [
        "src", "from", "to", "via", "gw", "or", "dev", "oif", "scope", "metric", "priority", "preference", "table", "proto", "protocol",
        "tos", "dsfield", "mtu", "hoplimit", "advmss", "rtt", "rttvar", "reordering", "window", "cwnd", "ssthresh", "realms", "rto_min",
        "initcwnd", "initrwnd", "features", "quickack", "congctl", "pref", "expires", "weight", "vrf", "track_group", "encap",
        "fastopen_no_cookie", "ttl-propagate",
    ];

    private static readonly string[] RuleOptions =
    [
        "from", "to", "table", "lookup", "fwmark", "iif", "dev", "oif", "preference", "order", "priority", "protocol",
    ];

    /// <summary>Null if the entry is skipped; its line then has a warning.</summary>
    public static RouteResource? Route(Statement entry)
    {
        var options = KeepalivedOptions.Read(entry, skip: 0, RouteOptions);
        var type = Enum.GetValues<RouteType>().Cast<RouteType?>().FirstOrDefault(t => options.Flag(t.ToString()!.ToLowerInvariant()));
        var (ipv6, gateway, device, source) = (options.Flag("inet6"), options["via", "gw"], options["dev", "oif"], options["src"]);
        var (via, from) = (KeepalivedValues.Address(gateway), KeepalivedValues.Address(source));
        var written = options["to"]
            ?? options.Bare.Find(word => word.StartsWith("default", StringComparison.Ordinal) || Network(word) is not null);
        var destination = Network(written, ipv6 || via?.IsIpv6() == true);
        var selective = options["from"] ?? options["tos", "dsfield", "encap", "vrf"] ?? options.Bare.Find(IsOtherType);
        if (destination is not { } network || selective is not null || !IsTable(options["table"], out var table, out var tableName)
            || (gateway is not null && (via is null || (network.BaseAddress.IsIpv6() && !via.IsIpv6())))
            || (source is not null && from?.IsIpv6() != network.BaseAddress.IsIpv6())
            || (device is not null && !KeepalivedValues.IsInterface(device)) || (type is null && via is null && device is null))
        {
            return Skip<RouteResource>(entry);
        }

        if (!network.BaseAddress.IsIpv6() && written!.Split('/') is [var host, _] && host != network.BaseAddress.ToString())
            return Skip<RouteResource>(entry); // the kernel refuses an IPv4 destination with host bits
        var text = network.PrefixLength == 0 && network.BaseAddress.IsIpv6() == (via?.IsIpv6() == true) ? "default" : network.ToString();
        var route = new RouteResource
        {
            Name = "route-" + ImportedNames.Plain(text),
            Destination = text,
            Type = type,
            Via = type is null ? via?.ToString() : null,
            Interface = type is null ? device : null,
            Source = type is null ? from?.ToString() : null,
            OnLink = type is null && via is not null && device is not null && options.Flag("onlink") ? true : null,
            Metric = KeepalivedValues.Integer(options["metric", "priority", "preference"]) is > 0 and var metric ? metric : null,
            Table = table,
            TableName = tableName,
            Prepend = options.Flag("add") ? null : true,
            TrackCarrier = type is null && device is not null && options.Flag("no_track") ? false : null,
        };
        _ = options["proto", "protocol", "scope"];
        options.Bare.RemoveAll(word => word == written || word is "no_track" or "inet" or "unicast" or "prepend");
        options.WarnOfRest(entry);
        entry.Line.Applied($"A route of the group.");
        return route;
    }

    /// <summary>Null if the entry is skipped: without one of its selectors a rule would catch other packets.</summary>
    public static RuleResource? Rule(Statement entry, KeepalivedFile file)
    {
        var options = KeepalivedOptions.Read(entry, skip: 0, RuleOptions);
        var (from, to, mark, given) = (options["from"], options["to"], options["fwmark"], options["preference", "order", "priority"]);
        var ipv6 = options.Flag("inet6") || $"{from}{to}".Contains(':', StringComparison.Ordinal);
        var (source, destination) = (Network(from ?? "all", ipv6), Network(to ?? "all", ipv6));
        var (incoming, outgoing) = (options["iif", "dev"], options["oif"]);
        _ = options["protocol"];
        options.Bare.RemoveAll(word => word is "no_track" or "inet");
        var priority = given is not null ? KeepalivedValues.Integer(given) : FirstPriority - file.UnnumberedRules++;
        if (options["table", "lookup"] is not { } lookup || !IsTable(lookup, out var table, out var tableName) || options.Unused.Any()
            || source?.BaseAddress.IsIpv6() != ipv6 || destination?.BaseAddress.IsIpv6() != ipv6
            || priority is not (> 0 and <= int.MaxValue)
            || (mark is not null && KeepalivedValues.Integer(mark) is not > 0)
            || new[] { incoming, outgoing }.Any(name => name is not null && !KeepalivedValues.IsInterface(name)))
        {
            return Skip<RuleResource>(entry);
        }

        entry.Line.Applied($"A routing rule of the group.");
        return new RuleResource
        {
            Name = FormattableString.Invariant($"rule-{priority}"),
            Priority = (int)priority,
            From = source is { PrefixLength: > 0 } ? FormattableString.Invariant($"{source}") : null,
            To = destination is { PrefixLength: > 0 } ? FormattableString.Invariant($"{destination}") : null,
            Fwmark = KeepalivedValues.Integer(mark),
            IncomingInterface = incoming,
            OutgoingInterface = outgoing,
            Table = table,
            TableName = tableName,
            Ipv6 = ipv6 && source is { PrefixLength: 0 } && destination is { PrefixLength: 0 } ? true : null,
        };
    }

    private static T? Skip<T>(Statement entry)
        where T : Resource
    {
        entry.Lose($"This route or rule is invalid or needs an unsupported option, so it is left out. A command resource can add it.");
        return null;
    }

    private static bool IsOtherType(string word) => word is "local" or "broadcast" or "multicast" or "anycast" or "nat";

    private static bool IsTable(string? text, out long? number, out string? name)
    {
        number = text switch { "local" => 255, "default" => 253, _ => KeepalivedValues.Integer(text) };
        name = number is null && text != "main" ? text : null;
        number = number is 0 or 254 ? null : number;
        return number is not < 0 && (name is null || Topology.Rules.Names.WellFormed(name));
    }

    /// <summary>Host bits are cleared.</summary>
    private static IPNetwork? Network(string? text, bool ipv6 = false)
    {
        if (text is "default" or "default6" or "all" or "any")
            return new IPNetwork(ipv6 || text == "default6" ? IPAddress.IPv6Any : IPAddress.Any, 0);
        var parts = (text ?? "").Split('/', 2);
        if (KeepalivedValues.Address(parts[0]) is not { } address)
            return null;
        var bits = address.IsIpv6() ? 128 : 32;
        return (parts.Length == 1 ? bits : KeepalivedValues.Integer(parts[1])) is >= 0 and var length && length <= bits
            ? new IPNetwork(address, (int)length)
            : null;
    }
}
