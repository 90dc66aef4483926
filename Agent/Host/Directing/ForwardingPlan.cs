using System.Net;
using System.Net.Sockets;
using ClusterPortal.Agent.Host.Vips;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>What this node's kernel needs beside the table, as a director or as a real server, so that packets find their way there and back. Pure.</summary>
public sealed record ForwardingPlan
{
    public static readonly ForwardingPlan Nothing = new();

    internal const string Ipv6Forwarding = "net/ipv6/conf/all/forwarding";
    internal const string ExpireConnections = "net/ipv4/vs/expire_nodest_conn";
    internal const string ExpireTemplates = "net/ipv4/vs/expire_quiescent_template";

    /// <summary>Without these, a flow stays with a deleted server and a persistent client with one that has weight 0.</summary>
    internal static readonly IReadOnlyList<string> ExpirySettings = [ExpireConnections, ExpireTemplates];

    /// <value>Settings that are switched on once when they join this list, unless the administrator has chosen otherwise.</value>
    internal IReadOnlyList<string> Defaults { get; init; } = [];

    /// <value>sysctl names with slashes, and their values.</value>
    public IReadOnlyDictionary<string, string> Settings { get; init; } = new SortedDictionary<string, string>(StringComparer.Ordinal);

    /// <value>Virtual addresses, on devices without neighbours: the node takes their packets and tells nobody.</value>
    public IReadOnlyList<InterfaceAddress> Silent { get; init; } = [];

    public IReadOnlyList<TunnelEnd> Tunnels { get; init; } = [];

    /// <value>Tunnel devices with a copy of a VIP that this node may announce. FRR prefers the copy unless the device is dormant.</value>
    internal IReadOnlyList<string> Dormant { get; init; } = [];

    /// <value>Where the default routes lead, one for each address family that needs it.</value>
    public IReadOnlyList<IPAddress> Gateways { get; init; } = [];

    internal IdleTimeouts Timeouts { get; init; } = IdleTimeouts.None;

    /// <value>A service needs ip_vs_ftp, which the kernel attaches to masqueraded connections to TCP port 21.</value>
    internal bool NeedsFtpHelper { get; init; }

    /// <param name="directs">This node is a director.</param>
    /// <param name="own">Addresses of this node.</param>
    /// <param name="interfaceFor">The interface whose network holds an address.</param>
    public static ForwardingPlan For(
        IReadOnlyCollection<DeclaredService> services, bool directs, IReadOnlySet<IPAddress> own, Func<IPAddress, string?> interfaceFor)
    {
        var settings = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var silent = new HashSet<InterfaceAddress>();
        var tunnels = new HashSet<TunnelEnd>();
        var gateways = new Dictionary<AddressFamily, IPAddress>();
        var routed = services.Where(_ => directs).Select(declared => declared.Group).DistinctBy(g => g.Name, StringComparer.Ordinal)
            .SelectMany(BgpRouting.VipsOf).Select(vip => IPAddress.Parse(vip.Address)).ToHashSet();
        foreach (var declared in services)
        {
            if (directs)
                Direct(declared, settings, interfaceFor);
            else if (Gateway(declared, own, interfaceFor) is { } gateway)
                gateways.TryAdd(gateway.AddressFamily, gateway);
            foreach (var (server, key) in declared.Service.RealServers.Zip(declared.Servers).Where(p => p.First.Forwarding is not ForwardingMethod.Masq && own.Contains(p.Second.Address)))
            {
                foreach (var address in Virtual(declared))
                {
                    var end = server.Forwarding is ForwardingMethod.Ipip ? End(address, key.Address, server.Tunnel ?? new Tunnel()) : null;
                    silent.Add(SilentVips.On(end?.Device ?? (routed.Contains(address) ? BgpRouting.AcceptDevice : "lo"), address));
                    if (end is null)
                        continue;
                    tunnels.Add(end);
                    // Clients are not reached through the tunnel their packets come from: any way back is good enough (RFC 3704 §2.4). The kernel
                    // holds a device without an address to the strict rule, which is why the address lies on this one.
                    if (address.AddressFamily is AddressFamily.InterNetwork)
                        settings[$"net/ipv4/conf/{end.Device}/rp_filter"] = "2";
                }
            }
        }

        if (silent.Any(a => a.Address.AddressFamily is AddressFamily.InterNetwork))
        {
            // Answer ARP only for what the asked interface itself holds, and never name the loopback's addresses when asking.
            settings["net/ipv4/conf/all/arp_ignore"] = "1";
            settings["net/ipv4/conf/all/arp_announce"] = "2";
        }

        return new ForwardingPlan
        {
            Settings = settings,
            Defaults = directs && services.Count > 0 ? [ExpireConnections] : [],
            Silent = [.. silent],
            Tunnels = [.. tunnels],
            Dormant = [.. tunnels.Select(end => end.Device).Where(d => silent.Any(a => a.Interface == d && routed.Contains(a.Address)))],
            Gateways = [.. gateways.Values],
            Timeouts = directs ? IdleTimeouts.Of(services.Select(declared => declared.Director)) : IdleTimeouts.None,
            NeedsFtpHelper = directs && services.Any(declared => IsMasqueradedFtp(declared.Service)),
        };
    }

    private static bool IsMasqueradedFtp(VirtualService service) =>
        service is { Protocol: IpvsProtocol.Tcp, Port: 21 }
        && (service.RealServers.Any(server => server.Forwarding is ForwardingMethod.Masq)
            || service.Fallback?.Forwarding is ForwardingMethod.Masq);

    /// <summary>
    /// Answers of masquerading have to leave through the director. Which one that is changes, so only an address of the group can be the gateway,
    /// in the network of the real server; null when there is none.
    /// </summary>
    private static IPAddress? Gateway(DeclaredService declared, IReadOnlySet<IPAddress> own, Func<IPAddress, string?> interfaceFor)
    {
        var server = declared.Service.RealServers.Zip(declared.Servers).Where(p => p.First.Forwarding is ForwardingMethod.Masq && own.Contains(p.Second.Address)).Select(p => p.Second.Address).FirstOrDefault();
        return server is null || interfaceFor(server) is not { } name
            ? null
            : declared.Group.Resources.OfType<IpResource>().Select(r => IPAddress.Parse(r.Address)).FirstOrDefault(a => a.AddressFamily == server.AddressFamily && interfaceFor(a) == name);
    }

    /// <summary>The parents of virtual MACs must neither answer ARP for their VIPs nor ask in their name.</summary>
    internal ForwardingPlan WithQuietParents(IEnumerable<IpResource> vips)
    {
        var settings = new SortedDictionary<string, string>(Settings.ToDictionary(StringComparer.Ordinal), StringComparer.Ordinal);
        foreach (var vip in vips)
            (settings[$"net/ipv4/conf/{vip.Interface}/arp_ignore"], settings[$"net/ipv4/conf/{vip.Interface}/arp_announce"]) = ("1", "2");
        return this with { Settings = settings };
    }

    /// <summary>Routers move flows between directors, so each must schedule packets of connections that it has not seen open.</summary>
    private static void ShareFlows(DeclaredService declared, SortedDictionary<string, string> settings)
    {
        settings[declared.Service.Protocol == IpvsProtocol.Sctp ? "net/ipv4/vs/sloppy_sctp" : "net/ipv4/vs/sloppy_tcp"] = "1";
        settings["net/ipv4/vs/schedule_icmp"] = "1";
        if (declared.Director.SyncDaemon is not null)
            (settings["net/ipv4/vs/sync_threshold"], settings["net/ipv4/vs/sync_refresh_period"]) = ("0\t0", "2");
    }

    private static void Direct(DeclaredService declared, SortedDictionary<string, string> settings, Func<IPAddress, string?> interfaceFor)
    {
        if (declared.Service.RealServers.Any(r => r.Forwarding is ForwardingMethod.Masq))
            settings[declared.Key.Ipv6 ? Ipv6Forwarding : "net/ipv4/ip_forward"] = "1";
        if (declared.Director.Conntrack is { } conntrack)
            settings["net/ipv4/vs/conntrack"] = conntrack ? "1" : "0";
        if (declared.Group.IsActiveActive())
            ShareFlows(declared, settings);
        if (declared.Key.Ipv6)
            return;
        // A client must not be told to speak to a real server itself. The interface's own setting counts beside that of all.
        settings["net/ipv4/conf/all/send_redirects"] = "0";
        foreach (var name in declared.Servers.Select(s => s.Address).Concat(Virtual(declared)).Select(interfaceFor).Where(n => n is not (null or "lo")).Distinct(StringComparer.Ordinal))
            settings[$"net/ipv4/conf/{name}/send_redirects"] = "0";
    }

    /// <summary>A firewall mark has no address: those of its group are meant.</summary>
    private static IEnumerable<IPAddress> Virtual(DeclaredService declared) => declared.Key.Address is { } address
        ? [address]
        : declared.Group.Resources.OfType<IpResource>().Select(r => IPAddress.Parse(r.Address)).Where(a => a.AddressFamily is AddressFamily.InterNetworkV6 == declared.Key.Ipv6);

    /// <summary>The kernel's own device that unpacks what a director sends to this server.</summary>
    private static TunnelEnd End(IPAddress service, IPAddress server, Tunnel tunnel)
    {
        var outer6 = server.AddressFamily is AddressFamily.InterNetworkV6;
        var inner6 = service.AddressFamily is AddressFamily.InterNetworkV6;
        var (device, kind) = (tunnel.Type, outer6, inner6) switch
        {
            (IpvsTunnelType.Gre, false, _) => ("gre0", "gre"),
            (IpvsTunnelType.Gre, true, _) => ("ip6gre0", "ip6gre"),
            (_, true, _) => ("ip6tnl0", "ip6tnl"),
            (_, false, true) => ("sit0", "sit"),
            _ => ("tunl0", "ipip"),
        };
        return new TunnelEnd(device, kind, (ushort)(tunnel.Type is IpvsTunnelType.Gue ? tunnel.Port : 0), outer6);
    }
}
