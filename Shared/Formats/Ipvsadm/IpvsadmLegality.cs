using System.Collections.Frozen;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Formats.Ipvsadm;

/// <summary>Which options go with which command (ipvsadm 1.31, commands_v_options), said in words.</summary>
internal static class IpvsadmLegality
{
    private static readonly string[] Services = ["tcp-service", "udp-service", "sctp-service", "fwmark-service", "ipv6"];
    private static readonly string[] ServiceSettings = [.. Services, "scheduler", "persistent", "netmask", "ops", "pe", "sched-flags"];
    private static readonly string[] Forwarding = ["gatewaying", "ipip", "masquerading"];
    private static readonly string[] ServerSettings =
        [.. Services, .. Forwarding, "real-server", "weight", "u-threshold", "l-threshold", "tun-type", "tun-port", "tun-nocsum", "tun-csum", "tun-remcsum"];

    private static readonly string[] Columns = ["stats", "rate", "thresholds"];

    private static readonly FrozenDictionary<string, string[]> Allowed = new Dictionary<string, string[]>(StringComparer.Ordinal)
    {
        ["add-service"] = ServiceSettings,
        ["edit-service"] = ServiceSettings,
        ["delete-service"] = Services,
        ["add-server"] = ServerSettings,
        ["edit-server"] = ServerSettings,
        ["delete-server"] = [.. Services, "real-server"],
        ["zero"] = Services,
        ["list"] = [.. Services, .. Columns, "numeric", "connection", "timeout", "daemon", "persistent-conn", "tun-info", "nosort", "sort", "exact"],
        ["save"] = ["numeric"],
        ["start-daemon"] = ["mcast-interface", "syncid", "sync-maxlen", "mcast-group", "mcast-port", "mcast-ttl"],
        ["stop-daemon"] = ["syncid"],
        ["set"] = [""],
    }.ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>Complains of every option that the command does not take, of options given twice and of those that exclude each other.</summary>
    public static void Check(IpvsadmOption verb, IReadOnlyList<IpvsadmOption> options, IComplaints complaints)
    {
        var allowed = Allowed.GetValueOrDefault(verb.Name, []);
        foreach (var option in options.Where(o => o != verb && !allowed.Contains(o.Name, StringComparer.Ordinal)))
            complaints.Error(option.Column, option.Name.Length == 0 ? (Sentence)$"{option.Value} belongs to no option." : $"--{option.Name} cannot be combined with --{verb.Name}.");
        foreach (var twice in options.Where(o => o.Name.Length > 0).GroupBy(o => o.Name, StringComparer.Ordinal).Where(g => g.Count() > 1))
            complaints.Error(twice.Last().Column, $"--{twice.Key} is given twice.");
        OneOf(options, Forwarding, complaints);
        OneOf(options, [.. Services[..4], "connection", "timeout", "daemon"], complaints);
        foreach (var list in (string[])["connection", "timeout", "daemon"])
        {
            foreach (var column in (string[])[.. Columns, .. list == "connection" ? [] : (string[])["persistent-conn"]])
                OneOf(options, [list, column], complaints);
        }

        if (options.FirstOrDefault(o => o.Name == "ipv6") is { } ipv6 && !options.TakeWhile(o => o != ipv6).Any(o => o.Name == "fwmark-service"))
            complaints.Error(ipv6.Column, $"-6 comes after -f and its mark: other services get their family from their address.");
    }

    private static void OneOf(IReadOnlyList<IpvsadmOption> options, string[] names, IComplaints complaints)
    {
        var given = options.Where(o => names.Contains(o.Name, StringComparer.Ordinal)).DistinctBy(o => o.Name, StringComparer.Ordinal).ToList();
        if (given.Count > 1)
            complaints.Error(given[1].Column, $"--{given[0].Name} and --{given[1].Name} exclude each other.");
    }
}
