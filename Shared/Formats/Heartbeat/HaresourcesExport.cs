using System.Globalization;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Heartbeat;

/// <summary>A line for each group: the node it prefers, and its resources from left to right.</summary>
internal static class HaresourcesExport
{
    public static ExportedFile Write(ClusterTopology topology, List<Node> nodes)
    {
        var file = new FileWriter();
        foreach (var group in topology.Groups)
        {
            var words = group.Resources.Select(r => Resource(file, topology, group, r)).OfType<string>().ToList();
            // heartbeat has no quoting, and hands the words to a shell. Without that resource the rest of the group must not start.
            if (group.Resources.FirstOrDefault(r => !Parts(r).All(IsPlain)) is { } special)
                file.Unsaid(
                    $"The group {group.Name} is left out: {special.Name} has a space or a special character that haresources "
                    + $"cannot hold.");
            else if (words.Count > 0 && Owner(group, nodes) is { } owner && !group.Disabled)
                file.Line($"{owner} {string.Join(' ', words)}");
            else
                file.Unsaid(
                    $"The group {group.Name} is left out: "
                    + $"{(group.Disabled ? (Sentence)$"it is disabled" : $"haresources cannot express any of its resources")}.");
            file.UnsaidWhen(group.Constraints.Count > 0,
                $"Constraints of {group.Name}: heartbeat does not support dependencies between groups.");
            file.UnsaidWhen(group.Failback is not null || group.Preferences.Any(p => p.Failback is not null),
                $"Failback of {group.Name} alone: auto_failback applies to all groups.");
        }

        file.UnsaidWhen(topology.Groups.SelectMany(BgpRouting.VipsOf).Any(),
            $"Routed VIPs are written as ordinary VIPs, which no routing daemon announces.");
        file.UnsaidWhen(topology.Groups.Any(g => g.Resources.OfType<IpResource>().Any(v => v.VirtualMac is not null || g.IsInCloud(v))),
            $"Virtual MAC addresses, probe ports and attach commands are left out.");
        file.Unsaid($"heartbeat does not monitor what runs: monitors, thresholds and what happens on a failure are left out.");
        return file.File("haresources");
    }

    private static IEnumerable<string> Parts(Resource resource) => resource switch
    {
        IpResource ip => new[] { ip.Interface, ip.Label }.OfType<string>(),
        FilesystemResource fs => new[] { fs.Device, fs.Directory, fs.FsType, fs.Options }.OfType<string>(),
        LsbResource lsb => [lsb.Script, .. lsb.Arguments],
        OcfResource ocf => HaScripts.Arguments(ocf) ?? [],
        _ => [],
    };

    private static bool IsPlain(string word) => word.Length > 0 && !word.Contains("::", StringComparison.Ordinal)
        && !word.Any(c => char.IsWhiteSpace(c) || char.IsControl(c) || "#\\*?[`$;&|<>\"'".Contains(c, StringComparison.Ordinal));

    private static string? Owner(Group group, List<Node> nodes) =>
        group.Preferences.Where(p => nodes.Exists(n => n.Name == p.Node)).MaxBy(p => p.Score)?.Node ?? nodes.MaxBy(n => n.Priority)?.Name;

    private static string? Resource(FileWriter file, ClusterTopology topology, Group group, Resource resource)
    {
        switch (resource)
        {
            case IpResource ip:
                return Address(ip);
            case DirectorResource director:
                file.UnsaidWhen(director.SyncDaemon is not null, $"The IPVS synchronisation daemon: ipvsadm --start-daemon starts it.");
                // Without virtual services there is nothing that ldirectord would keep.
                return IpvsCompiler.ServicesOf(topology, group).Count > 0 ? "ldirectord::ldirectord.cf" : "ldirectord";
            case FilesystemResource fs:
                return string.Join("::", new[] { "Filesystem", fs.Device, fs.Directory, fs.FsType, fs.Options }.OfType<string>());
            case LsbResource lsb:
                return string.Join("::", [lsb.Script, .. lsb.Arguments]);
            case OcfResource { Provider: "heartbeat" } ocf when HaScripts.Arguments(ocf) is { } arguments:
                return string.Join("::", [ocf.Type, .. arguments]);
            default:
                file.Unsaid($"{resource.Name} ({resource.Identity}): heartbeat starts init scripts and its own resource scripts only. Write one that does the same.");
                return null;
        }
    }

    /// <summary><c>IPaddr::ip/mask/interface[:label]/broadcast</c>.</summary>
    private static string Address(IpResource ip)
    {
        var script = ip.Address.Contains(':', StringComparison.Ordinal) ? "IPv6addr" : "IPaddr";
        var (place, prefix) = (ip.Label ?? ip.Interface, ip.PrefixLength?.ToString(CultureInfo.InvariantCulture));
        return $"{script}::{ip.Address}/{prefix}{(place is null ? "" : "/" + place)}{(ip.Broadcast is null ? "" : "/" + ip.Broadcast)}".TrimEnd('/');
    }
}
