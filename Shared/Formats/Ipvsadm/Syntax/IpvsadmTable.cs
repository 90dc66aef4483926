using System.Collections.Frozen;

namespace ClusterPortal.Shared.Formats.Ipvsadm.Syntax;

internal enum Takes
{
    Nothing,
    Value,
    Optional,
}

/// <summary>One option or command of ipvsadm.</summary>
internal sealed record OptionSpec(string Name, char Short = '\0', Takes Takes = Takes.Nothing)
{
    /// <value>ipvsadm's name for a set of options of which a line takes one; otherwise the option's own.</value>
    public string Slot { get; init; } = Name;

    /// <value>Set if the value is a number.</value>
    public (long Least, long Most)? Range { get; init; }

    /// <value>Set for a command.</value>
    public IpvsadmVerb? Verb { get; init; }

    /// <value>For a command: the slots that go with it.</value>
    public IReadOnlyList<string> Allows { get; init; } = [];
}

/// <summary>The options and commands of ipvsadm 1.31, and which of them go together.</summary>
internal static class IpvsadmTable
{
    public const string Service = "service-address";
    public const string Forwarding = "forwarding-method";

    private const int MaxTimeout = 31 * 86_400;
    private const string ServiceSettings = Service + " ipv6 scheduler persistent netmask ops pe sched-flags";
    private const string ServerSettings =
        $"{Service} ipv6 real-server {Forwarding} weight u-threshold l-threshold tun-type tun-port tun-nocsum tun-csum tun-remcsum";

    /// <summary>Of several options that do not go with a command, ipvsadm names the first in this order.</summary>
    private static readonly OptionSpec[] All =
    [
        new("numeric", 'n'), new("connection", 'c'),
        new("tcp-service", 't', Takes.Value) { Slot = Service }, new("udp-service", 'u', Takes.Value) { Slot = Service },
        Text("sctp-service") with { Slot = Service }, Number("fwmark-service", 1, uint.MaxValue, 'f') with { Slot = Service },
        Text("scheduler", 's'), Number("persistent", 1, MaxTimeout, 'p') with { Takes = Takes.Optional }, Text("netmask", 'M'),
        Text("real-server", 'r'),
        new("gatewaying", 'g') { Slot = Forwarding }, new("ipip", 'i') { Slot = Forwarding },
        new("masquerading", 'm') { Slot = Forwarding },
        Number("weight", 0, int.MaxValue, 'w'), Number("u-threshold", 0, int.MaxValue, 'x'), Number("l-threshold", 0, int.MaxValue, 'y'),
        Text("mcast-interface"), new("timeout"), new("daemon"), new("stats"), new("rate"), new("thresholds"), new("persistent-conn"),
        new("nosort"), Number("syncid", 0, 255), new("exact", 'X'), new("ops", 'o'), Text("pe"), Text("sched-flags", 'b'),
        Text("mcast-group"), Number("mcast-port", 1, 65_535), Number("mcast-ttl", 1, 255), Number("sync-maxlen", 1, 65_507),
        new("tun-info"), Text("tun-type"), Number("tun-port", 1, 65_535), new("tun-nocsum"), new("tun-csum"), new("tun-remcsum"),
        new("ipv6", '6'), new("sort"),

        Command("add-service", 'A', IpvsadmVerb.AddService, ServiceSettings),
        Command("edit-service", 'E', IpvsadmVerb.EditService, ServiceSettings),
        Command("delete-service", 'D', IpvsadmVerb.DeleteService, Service + " ipv6"),
        Command("add-server", 'a', IpvsadmVerb.AddServer, ServerSettings),
        Command("edit-server", 'e', IpvsadmVerb.EditServer, ServerSettings),
        Command("delete-server", 'd', IpvsadmVerb.DeleteServer, Service + " ipv6 real-server"),
        Command("list", 'L', IpvsadmVerb.List,
            Service + " ipv6 numeric connection timeout daemon stats rate thresholds persistent-conn nosort syncid exact tun-info"),
        Command("zero", 'Z', IpvsadmVerb.Zero, Service + " ipv6"),
        Command("start-daemon", '\0', IpvsadmVerb.StartDaemon, "mcast-interface syncid mcast-group mcast-port mcast-ttl sync-maxlen")
            with { Takes = Takes.Value },
        Command("stop-daemon", '\0', IpvsadmVerb.StopDaemon, "syncid") with { Takes = Takes.Value },
        Command("set", '\0', IpvsadmVerb.SetTimeouts), Command("clear", 'C', IpvsadmVerb.Clear),
        Command("save", 'S', IpvsadmVerb.Other, "numeric"), Command("restore", 'R', IpvsadmVerb.Other),
        Command("help", 'h', IpvsadmVerb.Other), Command("version", 'v', IpvsadmVerb.Other),
    ];

    private static readonly FrozenDictionary<string, OptionSpec> ByName = All.ToFrozenDictionary(o => o.Name, StringComparer.Ordinal);

    /// <value>Stands for a word that belongs to no option. Only --set takes such words.</value>
    public static OptionSpec Operand { get; } = Number("", 0, MaxTimeout);

    public static OptionSpec? Long(string name) => ByName.GetValueOrDefault(name);

    public static OptionSpec? Short(char letter) =>
        letter == '\0' ? null : Array.Find(All, o => o.Short == (letter == 'l' ? 'L' : letter));

    public static int Order(string slot) => Array.FindIndex(All, o => o.Slot == slot);

    private static OptionSpec Text(string name, char letter = '\0') => new(name, letter, Takes.Value);

    private static OptionSpec Number(string name, long least, long most, char letter = '\0') =>
        Text(name, letter) with { Range = (least, most) };

    /// <summary>--sort is the default and goes with every command.</summary>
    private static OptionSpec Command(string name, char letter, IpvsadmVerb verb, string allows = "") =>
        new(name, letter) { Verb = verb, Allows = [.. allows.Split(' ', StringSplitOptions.RemoveEmptyEntries), "sort"] };
}
