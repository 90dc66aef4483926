using System.Net;
using ClusterPortal.Shared.Ipvs;

namespace ClusterPortal.Shared.Topology.Rules;

/// <summary>A router may send any packet of a connection to any director, so every director must pick the same real server.</summary>
internal static class ActiveActiveRules
{
    public static void Check(ClusterTopology topology, Group group, string at, Findings findings)
    {
        if (!group.IsActiveActive())
            return;
        foreach (var (i, other) in group.Resources.Index().Where(r => r.Item is not (IpResource or DirectorResource)))
        {
            findings.Error($"{at}/resources/{i}", "active-active-resource",
                $"An active-active group runs without quorum, so it holds only VIPs and directors. Move {other.Name} to another group.");
        }

        // A service must name this group, or be listed by its director. Its VIP alone does not imply that.
        var directed = IpvsCompiler.ServicesOf(topology, group).Where(service => service.Group is not null).Select(service => service.Name)
            .Concat(group.Resources.OfType<DirectorResource>().SelectMany(one => one.VirtualServices)).ToHashSet(StringComparer.Ordinal);
        var vips = BgpRouting.VipsOf(group).Select(vip => AddressForm.Parse(vip.Address)).OfType<IPAddress>().ToHashSet();
        var directors = ActiveActive.Directors(topology, group).ToHashSet(StringComparer.Ordinal);
        var own = topology.Nodes.Where(node => directors.Contains(node.Name)).SelectMany(node => node.Addresses)
            .Select(address => AddressForm.Parse(address.Address)).OfType<IPAddress>().ToHashSet();
        var hasSync = group.Resources.Any(resource => resource is DirectorResource { SyncDaemon: not null });
        foreach (var (i, service) in topology.VirtualServices.Index())
        {
            var place = JsonPointer.Append("/virtualServices", i);
            if (directed.Contains(service.Name))
            {
                Scheduling(service, hasSync, place, findings);
                Servers(service, directors, own, place, findings);
            }
            else if (service.Address is { } text && AddressForm.Parse(text) is { } address && vips.Contains(address))
            {
                findings.Error(place + "/group", "active-active-group",
                    $"Every director gets packets for {text}, so a director resource of {group.Name} must hold this service.");
            }
        }
    }

    private static void Scheduling(VirtualService service, bool hasSync, string at, Findings findings)
    {
        if (service.Quiescent)
        {
            findings.Error(at + "/quiescent", "active-active-quiescent",
                $"With quiescent, a director that starts while a real server is down hashes unlike the others. Turn it off.");
        }

        if (hasSync || service.OnePacket)
            return;
        if (service.Scheduler != "mh")
        {
            findings.Error(at + "/scheduler", "active-active-scheduler",
                $"With {service.Scheduler}, another director would pick another real server, which resets the connection. "
                + $"Use mh, or add a syncDaemon.");
        }

        if (service is { Persistence: not null } or { SlowStartSeconds: > 0 }
            || service.RealServers.Any(server => server.UpperThreshold > 0 || (server.Check ?? service.Check).DynamicWeight == true))
        {
            findings.Warning(at, "active-active-state",
                $"Persistence, slow start, thresholds and dynamic weights differ between directors, so a change of directors can reset "
                + $"connections. Add a syncDaemon.");
        }
    }

    private static void Servers(VirtualService service, HashSet<string> directors, HashSet<IPAddress> own, string at, Findings findings)
    {
        foreach (var (i, server) in service.RealServers.Index())
        {
            if (server.Forwarding == ForwardingMethod.Masq)
                Nat($"{at}/realServers/{i}/forwarding");
            if (directors.Contains(server.Name ?? "") || (AddressForm.Parse(server.Address) is { } address && own.Contains(address)))
            {
                findings.Error($"{at}/realServers/{i}/address", "active-active-local",
                    $"An active-active director cannot be a real server, because it would balance the other directors' packets again.");
            }
        }

        if (service.Fallback is { Forwarding: ForwardingMethod.Masq })
            Nat(at + "/fallback/forwarding");

        void Nat(string pointer) => findings.Error(pointer, "active-active-nat",
            $"With NAT, replies must return through the same director, which routers do not ensure. Use gate or ipip.");
    }
}
