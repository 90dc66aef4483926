using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Heartbeat;

/// <summary>ha.cf, haresources, authkeys and hosts, as heartbeat 3.0.6 reads them. ldirectord has a file of its own.</summary>
internal static class HeartbeatExport
{
    public static IReadOnlyList<ExportedFile> Write(ClusterTopology topology)
    {
        // heartbeat's haresources knows the nodes that run groups; voters without a role have no place in it.
        var nodes = topology.Nodes.Where(n => n.Roles.Contains(NodeRole.Director)).ToList();
        return [HaCf(topology, nodes), HaresourcesExport.Write(topology, nodes), Authkeys(), Hosts(nodes)];
    }

    private static ExportedFile HaCf(ClusterTopology topology, List<Node> nodes)
    {
        var file = new FileWriter();
        var timing = topology.Timing;
        file.Line($"keepalive {timing.KeepaliveMs}ms");
        file.Line($"warntime {timing.WarntimeMs}ms");
        file.Line($"deadtime {timing.DeadtimeMs}ms");
        file.Line($"initdead {timing.InitdeadMs}ms");
        foreach (var path in topology.Paths)
        {
            if ((path.Device + path.Interface).Any(c => c is '#' or ',' || char.IsWhiteSpace(c) || char.IsControl(c)))
                file.Unsaid($"The path {path.Name} is left out: ha.cf cannot hold the name of its device.");
            else
                Path(file, topology, path, nodes);
        }
        file.Line($"auto_failback {(topology.Failback.Mode is FailbackMode.Off ? "off" : "on")}");
        foreach (var node in nodes)
            file.Line("node " + node.Name);
        foreach (var ping in topology.PingGroups)
            file.Line($"ping_group {ping.Name} {string.Join(' ', ping.Addresses)}");
        if (topology.PingGroups.Count > 0)
            file.Line("respawn hacluster /usr/libexec/heartbeat/ipfail");
        file.UnsaidWhen(topology.PingGroups.Count > 0, $"The path of ipfail is Debian's; older systems have it in /usr/lib/heartbeat.");
        Unsaid(file, topology, nodes);
        return file.File("ha.cf");
    }

    private static void Path(FileWriter file, ClusterTopology topology, HeartbeatPath path, List<Node> nodes)
    {
        switch (path.Kind)
        {
            case PathKind.Serial:
                file.Line(string.Create(CultureInfo.InvariantCulture, $"baud {path.Baud}"));
                file.Line("serial " + path.Device);
                return;
            case PathKind.Multicast:
                file.Line(string.Create(CultureInfo.InvariantCulture,
                    $"mcast{Six(path.MulticastGroup)} {path.Interface} {path.MulticastGroup} {path.Port} {path.Ttl} 0"));
                return;
            case PathKind.Broadcast:
                file.Line(string.Create(CultureInfo.InvariantCulture, $"udpport {path.Port}"));
                file.Line("bcast " + (path.Interface ?? Free(topology)));
                file.UnsaidWhen(path.Interface is null,
                    $"The path {path.Name} names no interface: replace {Free(topology)} with each node's own.");
                return;
            default:
                file.Line(string.Create(CultureInfo.InvariantCulture, $"udpport {path.Port}"));
                // heartbeat passes over its own address, so that one file serves all nodes.
                foreach (var address in nodes.SelectMany(n => n.Addresses).Where(a => a.Path == path.Name))
                    file.Line($"ucast{Six(address.Address)} {path.Interface ?? Free(topology)} {address.Address}");
                file.UnsaidWhen(path.Interface is null, $"The path {path.Name} names no interface, and ucast needs one: use each node's own instead of {Free(topology)}.");
                return;
        }
    }

    private static string Six(string? address) => address?.Contains(':', StringComparison.Ordinal) is true ? "6" : "";

    /// <summary>An interface on which nothing is sent yet.</summary>
    private static string Free(ClusterTopology topology) =>
        Enumerable.Range(0, topology.Paths.Count + 1).Select(i => $"eth{i}").First(i => !topology.Paths.Any(p => p.Interface == i));

    private static void Unsaid(FileWriter file, ClusterTopology topology, List<Node> nodes)
    {
        var others = topology.Nodes.Except(nodes).Select(n => n.Name).ToList();
        file.UnsaidWhen(others.Count > 0, $"heartbeat does not support nodes that run no groups: {string.Join(", ", others)}.");
        file.UnsaidWhen(nodes.Count > 2, $"haresources is for two nodes: with more, heartbeat needs Pacemaker.");
        file.UnsaidWhen(topology.Quorum.Policy is not QuorumPolicy.TwoNode,
            $"heartbeat has no quorum: if the nodes lose contact, both run (split-brain).");
        file.UnsaidWhen(topology.Timing.HoldMs > 0, $"timing.holdMs is left out: without quorum rules, no service is held.");
        file.UnsaidWhen(topology.Failback.Mode is FailbackMode.After, $"auto_failback has no delay.");
        file.UnsaidWhen(topology.Alerts.Mail.Count > 0, $"Alerts by mail: ldirectord.cf has them for the real servers, MailTo in haresources for failovers.");
        file.UnsaidWhen(topology.FenceDevices.Count > 0, $"Fence devices: heartbeat's STONITH plug-ins have other names and parameters.");
        file.UnsaidWhen(nodes.Exists(n => n.Standby || n.Maintenance), $"Standby and maintenance: run hb_standby on the node.");
    }

    private static ExportedFile Authkeys()
    {
        var file = new FileWriter();
        file.Line("auth 1");
        file.Line("1 sha1 " + FileWriter.Secret);
        file.Unsaid($"Heartbeat keys are never exported: enter the same long random secret on all nodes, and chmod 600 the file.");
        return file.File("authkeys");
    }

    private static ExportedFile Hosts(List<Node> nodes)
    {
        var file = new FileWriter();
        foreach (var node in nodes.Where(n => n.Addresses.Count > 0))
            file.Line($"{node.Addresses[0].Address}\t{node.Name}");
        return file.File("hosts");
    }
}
