using System.Globalization;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>One group as a vrrp_instance of one node.</summary>
internal sealed class KeepalivedInstanceExport(FileWriter file, ClusterTopology topology, Node node, Group group)
{
    /// <summary>More would not fit into an advert of older versions; the others go into virtual_ipaddress_excluded.</summary>
    private const int MostAdvertised = 20;

    private readonly List<IpResource> _vips = [.. group.Resources.OfType<IpResource>()];

    /// <summary>The directors that may run the group, the best first.</summary>
    public static List<Node> Candidates(ClusterTopology topology, Group group) =>
    [
        .. topology.Nodes.Where(n =>
        n.Roles.Contains(NodeRole.Director) && (Score(group, n) is { } score ? score >= 0 : !group.PreferredOnly))
            .OrderByDescending(n => Score(group, n) ?? 0).ThenByDescending(n => n.Priority),
    ];

    public void Write(int routerId)
    {
        var path = topology.Paths.FirstOrDefault(p => p.Kind is PathKind.Unicast && AddressOn(node, p) is { } own
            && _vips.Exists(vip => IsIpv6(vip.Address) == IsIpv6(own)));
        var ipv6 = IsIpv6(path is null ? _vips[0].Address : AddressOn(node, path)!);
        var device = _vips.Select(vip => vip.Interface).Concat(topology.Paths.Select(p => p.Interface)).FirstOrDefault(i => i is not null)
            ?? "eth0";
        file.UnsaidWhen(_vips.Exists(vip => vip.Interface is null),
            $"The topology leaves the interface of an address of {group.Name} to the routing table. The file names {device}.");
        var tracking = new KeepalivedTrackingExport(file, group, node, device);
        tracking.Definitions();
        file.Line($"\nvrrp_instance {group.Name} {{");
        // With state MASTER, keepalived would ignore nopreempt and preempt_delay.
        file.Line("    state BACKUP");
        file.Line($"    interface {file.Word(device)}");
        Setting("virtual_router_id", routerId);
        Setting("priority", Priority());
        Timing(ipv6);
        Failback(group.FailbackTo(node.Name, topology.Failback));
        if (_vips.FindAll(vip => (vip.Interface ?? device) == device).TrueForAll(vip => vip.TrackCarrier == false)
            && !GroupConditions.Of(group).Any(condition => condition is InterfaceCondition link && link.Interface == device))
            file.Line("    dont_track_primary");
        file.UnsaidWhen(group.ScoreRange is not null && group.ScoreRange != KeepalivedElection.Priorities,
            $"The score range of {group.Name}: keepalived holds priorities between 1 and 254.");
        if (path is not null && Candidates(topology, group).Where(n => n.Name != node.Name)
            .Select(n => AddressOn(n, path)).ToList() is [_, ..] peers)
        {
            file.Line($"    unicast_src_ip {AddressOn(node, path)}");
            Block("unicast_peer", peers.OfType<string>());
        }

        var advertised = _vips.Where(vip => IsIpv6(vip.Address) == ipv6).Take(MostAdvertised).ToList();
        Block("virtual_ipaddress", advertised.Select(Address));
        Block("virtual_ipaddress_excluded", _vips.Except(advertised).Select(Address));
        Block("virtual_routes", group.Resources.OfType<RouteResource>().Select(Route));
        Block("virtual_rules", group.Resources.OfType<RuleResource>().Select(Rule));
        tracking.InInstance(Block, Priority());
        file.Line("}");
    }

    private static int? Score(Group group, Node node) => group.Preferences.FirstOrDefault(p => p.Node == node.Name)?.Score;

    private static bool IsIpv6(string address) => address.Contains(':', StringComparison.Ordinal);

    private static string? AddressOn(Node node, HeartbeatPath path) => node.Addresses.FirstOrDefault(a => a.Path == path.Name)?.Address;

    /// <summary>Scores that are valid priorities stay, so that weights keep their meaning. Of others only the order stays.</summary>
    private int Priority()
    {
        var candidates = Candidates(topology, group);
        int? Value(Node candidate) => group.Preferences.Count == 0 ? candidate.Priority : Score(group, candidate);
        if (candidates.TrueForAll(candidate => Value(candidate) is >= 1 and <= 254))
            return Value(node)!.Value;
        file.UnsaidWhen(GroupConditions.Of(group).Any(condition => condition.Weight != 0),
            $"The scores of {group.Name} are not all between 1 and 254, so only their order is kept. "
                + $"Check the weights against the priorities.");
        return 200 - (candidates.FindIndex(c =>
            (Score(group, c), c.Priority) == (Score(group, node), node.Priority)) * (190 / candidates.Count));
    }

    /// <summary>Version 2 counts in seconds up to 255, version 3 in centiseconds up to 4,095.</summary>
    private void Timing(bool ipv6)
    {
        var given = topology.Timing.KeepaliveMs;
        var third = ipv6 || (given % 1_000 != 0 && given < 40_950);
        var interval = third ? Math.Min(40_950, (given + 5) / 10 * 10) : Math.Min(255_000, (given + 500) / 1_000 * 1_000);
        if (third)
            Setting("version", 3);
        file.Line($"    advert_int {KeepalivedServersExport.Seconds(interval)}");
        Setting("down_timer_adverts", Math.Clamp(topology.Timing.DeadtimeMs / interval, 1, 100));
    }

    private void Failback(Failback failback)
    {
        if (failback.Mode is FailbackMode.Off)
            file.Line("    nopreempt");
        else if (failback is { Mode: FailbackMode.After, AfterMs: > 0 })
            file.Line($"    preempt_delay {KeepalivedServersExport.Seconds(Math.Min(failback.AfterMs, 1_000_000))}");
        file.UnsaidWhen(failback is { Mode: FailbackMode.After, AfterMs: > 1_000_000 },
            $"keepalived delays a failback by at most 1,000 s.");
    }

    private string Address(IpResource vip) => string.Create(CultureInfo.InvariantCulture,
        $"{vip.Address}{(vip.PrefixLength is null ? "" : "/")}{vip.PrefixLength}{Option("brd", vip.Broadcast)}"
        + $"{Option("dev", vip.Interface)}{Option("label", IsIpv6(vip.Address) ? null : vip.Label)}")
        + (vip.TrackCarrier == false ? " no_track" : "");

    /// <summary>keepalived can track only a route that names its interface, and complains of others.</summary>
    private string Route(RouteResource route) => RoutingText.Of(route with
    {
        Destination = route.Destination != "default" ? route.Destination : IsIpv6(route.Via ?? "") ? "::/0" : "0.0.0.0/0",
        Interface = Quoted(route.Interface),
    }) + (route.Interface is null || route.TrackCarrier == false ? " no_track" : "");

    private string Rule(RuleResource rule) =>
        RoutingText.Of(
            rule with { IncomingInterface = Quoted(rule.IncomingInterface), OutgoingInterface = Quoted(rule.OutgoingInterface) })
        + (rule is { Ipv6: true, From: null, To: null } ? " inet6" : "");

    private string? Quoted(string? name) => name is null ? null : file.Word(name);

    private string Option(string name, string? value) => value is null ? "" : $" {name} {file.Word(value)}";

    private void Setting(string name, int value) => file.Line(string.Create(CultureInfo.InvariantCulture, $"    {name} {value}"));

    private void Block(string name, IEnumerable<string> entries)
    {
        var lines = entries.ToList();
        if (lines.Count == 0)
            return;
        file.Line($"    {name} {{");
        lines.ForEach(line => file.Line("        " + line));
        file.Line("    }");
    }
}
