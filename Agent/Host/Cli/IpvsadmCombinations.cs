using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Agent.Host.Cli;

/// <summary>
/// Which options ipvsadm 1.31 takes together. Of several faults it names the first in the order of <see cref="Options"/>.
/// </summary>
internal static class IpvsadmCombinations
{
    private const string Service = "+service-address scheduler persistent netmask ops pe sched-flags";
    private const string Server = "+service-address +real-server forwarding-method weight u-threshold l-threshold "
        + "tun-type tun-port tun-nocsum tun-csum tun-remcsum";

    private static readonly string[] Options = """
        numeric connection service-address scheduler persistent netmask real-server forwarding-method weight u-threshold l-threshold
        mcast-interface timeout daemon stats rate thresholds persistent-conn nosort syncid exact ops pe sched-flags mcast-group mcast-port
        mcast-ttl sync-maxlen tun-info tun-type tun-port tun-nocsum tun-csum tun-remcsum
        """.Split([' ', '\n']);

    /// <summary>
    /// The options of a command: "+" marks required ones, and "|" those of which only one may be given. Null: no command.
    /// </summary>
    public static string? OptionsOf(string command) => command switch
    {
        "add-service" or "edit-service" => Service,
        "delete-service" => "+service-address",
        "add-server" or "edit-server" => Server,
        "delete-server" => "+service-address +real-server",
        "list" =>
            "numeric |connection |service-address |timeout |daemon stats rate thresholds persistent-conn nosort syncid exact tun-info",
        "start-daemon" => "mcast-interface syncid mcast-group mcast-port mcast-ttl sync-maxlen",
        "stop-daemon" => "syncid",
        "save" => "numeric",
        "zero" => "service-address",
        "clear" or "set" or "restore" => "",
        _ => null,
    };

    public static void Check(string command, IReadOnlySet<string> given)
    {
        Check(Options, OptionsOf(command)!, given, $"'{(command == "clear" ? "flush" : command)}' command");
        var counters = given.Overlaps(["stats", "rate", "thresholds"]);
        if ((counters && given.Contains("connection"))
            || ((counters || given.Contains("persistent-conn")) && given.Overlaps(["timeout", "daemon"])))
            throw new IpvsadmException("options conflicts in the list command");
    }

    public static void CheckTunnel(IpvsDestination server, IReadOnlySet<string> given)
    {
        if (server.Forwarding != IpvsForwarding.Tunnel && given.Overlaps(Options[^5..]))
            throw new IpvsadmException("Tunnel options conflict with forward method");
        var (name, allowed) = server.TunnelType switch
        {
            IpvsTunnelType.Gue => ("gue", "+tun-port |tun-nocsum |tun-csum |tun-remcsum"),
            IpvsTunnelType.Gre => ("gre", "|tun-nocsum |tun-csum"),
            _ => ("ipip", ""),
        };
        Check(Options[^4..], allowed, given, $"'{name}' tunnel type");
    }

    private static void Check(string[] options, string allowed, IReadOnlySet<string> given, string subject)
    {
        var marks = allowed.Split(' ')
            .ToDictionary(word => word.TrimStart('+', '|'), word => word.FirstOrDefault(), StringComparer.Ordinal);
        string? chosen = null;
        foreach (var option in options)
        {
            var isAllowed = marks.TryGetValue(option, out var mark);
            if (!given.Contains(option) && mark == '+')
                throw new IpvsadmException($"You need to supply the '{option}' option for the {subject}");
            if (given.Contains(option) && !isAllowed)
                throw new IpvsadmException($"Illegal '{option}' option with the {subject}");
            if (given.Contains(option) && mark == '|' && (chosen ??= option) != option)
                throw new IpvsadmException($"The option '{option}' conflicts with the '{chosen}' option in the {subject}");
        }
    }
}
