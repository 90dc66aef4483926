using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>A keepalived.conf for each director: every group is a VRRP instance, in which the node has its own priority.</summary>
internal static class KeepalivedExport
{
    public static IReadOnlyList<ExportedFile> Write(ClusterTopology topology) =>
        [.. topology.Nodes.Where(n => n.Roles.Contains(NodeRole.Director)).Select(n => Write(LocalInterfaces.On(topology, n.Name), n))];

    private static ExportedFile Write(ClusterTopology topology, Node node)
    {
        var file = new FileWriter();
        var groups = topology.Groups.Where(IsInstance).Index()
            .Where(g => KeepalivedInstanceExport.Candidates(topology, g.Item).Exists(candidate => candidate.Name == node.Name)).ToList();
        Global(file, topology, node, groups.ConvertAll(g => g.Item));
        foreach (var (i, group) in groups)
            new KeepalivedInstanceExport(file, topology, node, group).Write(routerId: i + 1);
        foreach (var service in topology.VirtualServices)
            KeepalivedServersExport.Write(file, service);
        Unsaid(file, topology);
        return file.File($"keepalived-{node.Name}.conf");
    }

    private static bool IsInstance(Group group) => !group.Disabled && group.Resources.OfType<IpResource>().Any();

    private static void Global(FileWriter file, ClusterTopology topology, Node node, List<Group> instances)
    {
        file.Line("global_defs {");
        file.Line($"    router_id {node.Name}");
        file.Line("    script_user root\n    enable_script_security");
        if (topology.Alerts.Mail.Count > 0)
        {
            file.Line($"    notification_email {{\n        {string.Join("\n        ", topology.Alerts.Mail.Select(file.Word))}\n    }}");
            file.Line("    smtp_alert");
            file.Unsaid($"The mail server: add smtp_server to global_defs.");
        }

        var daemons = topology.Groups.SelectMany(g => g.Resources.OfType<DirectorResource>().Select(d => (Group: g, d.SyncDaemon)));
        if (daemons.FirstOrDefault(d => d.SyncDaemon is not null) is (var group, { } daemon))
        {
            (string Name, object? Value)[] options =
            [
                ("inst", instances.Contains(group) ? group.Name : null), ("id", daemon.SyncId), ("maxlen", daemon.MaxLength),
                ("port", daemon.Port), ("ttl", daemon.Ttl), ("group", daemon.Group),
            ];
            file.Line($"    lvs_sync_daemon {file.Word(daemon.Interface)}" + string.Concat(options
                .Where(o => o.Name == "id" || o.Value is not (null or 0))
                .Select(o => string.Create(CultureInfo.InvariantCulture, $" {o.Name} {o.Value}"))));
        }

        var timeouts = IdleTimeouts.Of(topology).Each().Where(timeout => timeout.Seconds is not null).ToList();
        if (timeouts.Count > 0)
            file.Line("    lvs_timeouts " + string.Join(' ', timeouts.Select(timeout => $"{timeout.Word} {timeout.Seconds}")));
        file.Line("}");
    }

    private static void Unsaid(FileWriter file, ClusterTopology topology)
    {
        var others = topology.Groups.SelectMany(g => g.Resources).Where(r =>
            r is not (IpResource or DirectorResource or RouteResource or RuleResource) && !GroupConditions.IsStoredScript(r))
            .Select(r => r.Name).ToList();
        var omitted = topology.Groups.Where(g =>
            !IsInstance(g) && (g.Notify is [_, ..] || g.Resources.Any(r => r is IpResource or RouteResource or RuleResource)))
            .Select(g => g.Name).ToList();
        file.UnsaidWhen(topology.Groups.Any(IsInstance),
            $"The topology has no virtual_router_id, so the ids count from 1. Choose ids that are free in your network.");
        file.UnsaidWhen(omitted.Count > 0, $"Groups that are disabled or have no VIP are left out: {string.Join(", ", omitted)}.");
        file.UnsaidWhen(topology.Groups.SelectMany(BgpRouting.VipsOf).Any(),
            $"Routed VIPs are written as ordinary VIPs, which no routing daemon announces.");
        file.UnsaidWhen(topology.Groups.Any(g => g.Resources.OfType<IpResource>().Any(v => v.VirtualMac is not null || g.IsInCloud(v))),
            $"Virtual MAC addresses, probe ports and attach commands are left out.");
        file.UnsaidWhen(others.Count > 0,
            $"keepalived moves addresses and routes only; nothing starts or stops {string.Join(", ", others)}. A notify script could.");
        file.UnsaidWhen(topology.Quorum.Policy is not QuorumPolicy.TwoNode,
            $"VRRP has no quorum: every part of a split network keeps the addresses.");
        file.UnsaidWhen(topology.Timing.HoldMs > 0, $"timing.holdMs is left out: without quorum rules, no service is held.");
        file.UnsaidWhen(topology.Paths.Count > 1,
            $"VRRP uses one interface for each instance: further heartbeat paths are left out.");
        file.UnsaidWhen(topology.PingGroups.Count > 0, $"Ping groups: use a vrrp_script with ping instead.");
        file.UnsaidWhen(topology.Groups.Any(g => g.Constraints.Count > 0),
            $"Constraints between groups: vrrp_sync_group keeps instances together, nothing keeps them apart.");
        file.UnsaidWhen(topology.FenceDevices.Count > 0, $"Fence devices.");
    }
}
