using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.HostSetup;

/// <summary>What a topology asks of one machine that no agent does for it.</summary>
internal sealed class HostNeeds
{
    public const string TunnelDevice = "tunl0";

    private const int SyncPort = 8848;
    private const int FtpPort = 21;

    private readonly ClusterTopology _topology;

    /// <param name="node">Null: the machine has no agent.</param>
    /// <param name="isHere">Whether a real server is on the machine.</param>
    public HostNeeds(ClusterTopology topology, Node? node, Func<RealServer, bool> isHere)
    {
        _topology = topology;
        if (node is not null)
        {
            _topology = LocalInterfaces.On(topology, node.Name);
            AsNode(node);
        }

        foreach (var group in topology.Groups)
        {
            foreach (var service in IpvsCompiler.ServicesOf(topology, group))
                service.RealServers.Where(isHere).ToList().ForEach(server => AsRealServer(group, service, server, node));
        }
    }

    public List<(int Number, string Protocol, Ingress Ingress)> Ports { get; } = [];

    /// <value>VIPs whose replies bypass this director, so that its firewall would see only half of each connection.</value>
    public List<IPAddress> Untracked { get; } = [];

    /// <value>A tunnelled packet can claim any source, so only the directors may send one.</value>
    public List<(int IpProtocol, IPAddress Director, Ingress Ingress)> Tunnels { get; } = [];

    /// <value>Where FTP's transfers arrive, which a helper has to relate to their login.</value>
    public List<Ingress> Ftp { get; } = [];

    /// <value>The VIPs that a real server without an agent must hold without answering ARP.</value>
    public List<(IPAddress Vip, string Device)> SilentVips { get; } = [];

    /// <value>What is left to the administrator.</value>
    public List<string> Notes { get; } = [];

    private static void AddOnce<T>(List<T> list, T entry)
    {
        if (!list.Contains(entry))
            list.Add(entry);
    }

    private static IEnumerable<IPAddress> VipsOf(Group group, VirtualService service) => service.Address is { } address
        ? [IPAddress.Parse(address)]
        : group.Resources.OfType<IpResource>().Select(vip => IPAddress.Parse(vip.Address));

    /// <summary>With a virtual MAC, the clients' packets arrive on its device.</summary>
    private static IEnumerable<Ingress> ClientsOf(Group group, VirtualService? service = null)
    {
        var vips = group.Resources.OfType<IpResource>().Where(vip => service?.Address is null || vip.Address == service.Address);
        return vips.Select(vip => new Ingress(vip.VirtualMac?.Device ?? vip.Interface, vip.Address))
            .DefaultIfEmpty(new(null, service?.Address));
    }

    private static bool Uses(VirtualService service, Func<ForwardingMethod, bool> isMeant) =>
        service.RealServers.Any(server => isMeant(server.Forwarding));

    private bool MayHold(Group group, Node node) => _topology.MayDirect(node.Name) && node.Name != _topology.Quorum.Witness
        && (!group.PreferredOnly || group.Preferences.Any(preference => preference.Node == node.Name));

    private void AsNode(Node node)
    {
        foreach (var path in _topology.Paths.Where(path => path.Kind != PathKind.Serial && path.Interface != LocalInterfaces.None))
        {
            var address = node.Addresses.FirstOrDefault(own => own.Path == path.Name)?.Address ?? path.Network;
            AddOnce(Ports, (path.Port, "udp", new Ingress(path.Interface, address)));
        }

        foreach (var group in _topology.Groups.Where(group => MayHold(group, node)))
        {
            if (group.ProbePort is { } probe)
                ClientsOf(group).ToList().ForEach(ingress => AddOnce(Ports, (probe, "tcp", ingress)));
            if (group.Resources.OfType<DirectorResource>().Any())
                AsDirector(group);
            else if (group.Resources.OfType<IpResource>().Any())
                AddOnce(Notes, "Also admit the ports of the programs behind the VIP, which the topology does not name.");
        }
    }

    private void AsDirector(Group group)
    {
        var tables = group.Resources.OfType<DirectorResource>().ToList();
        foreach (var sync in tables.Select(table => table.SyncDaemon).OfType<SyncDaemon>())
            AddOnce(Ports, (sync.Port > 0 ? sync.Port : SyncPort, "udp", new Ingress(sync.Interface)));

        var services = IpvsCompiler.ServicesOf(_topology, group);
        var masqueraded = services.Where(service => Uses(service, method => method == ForwardingMethod.Masq)).ToList();
        var tracked = masqueraded.SelectMany(service => VipsOf(group, service)).ToHashSet();
        foreach (var ingress in masqueraded.Where(service => service.Port == FtpPort).SelectMany(service => ClientsOf(group, service)))
            AddOnce(Ftp, ingress);
        if (masqueraded.Count > 0 && tables.Find(table => table.Conntrack != true) is { } untracking)
        {
            var path = $"/groups/{group.Name}/resources/{untracking.Name}";
            AddOnce(Notes, $"A firewall drops NAT's replies until you run: edit --set {path}/conntrack=true");
        }

        foreach (var service in services)
        {
            foreach (var ingress in ClientsOf(group, service))
                Admit(service, service.Port, ingress);
            var bypassed = Uses(service, method => method != ForwardingMethod.Masq) ? VipsOf(group, service) : [];
            foreach (var vip in bypassed)
            {
                if (tracked.Contains(vip))
                    AddOnce(Notes, $"{vip} has services with and without NAT, and no firewall rule suits both. Give NAT a VIP of its own.");
                else
                    AddOnce(Untracked, vip);
            }
        }
    }

    private void Admit(VirtualService service, int port, Ingress ingress)
    {
        if (port > 0)
            AddOnce(Ports, (port, service.Protocol.ToString().ToLowerInvariant(), ingress));
        else
            AddOnce(Notes, $"Also admit the ports of the service {service.Name}, which the topology does not name.");
    }

    private void AsRealServer(Group group, VirtualService service, RealServer server, Node? node)
    {
        var port = server.Port > 0 ? server.Port : service.Port;
        var link = new Ingress(null, server.Address);
        Admit(service, port, server.Forwarding == ForwardingMethod.Ipip ? new Ingress(TunnelDevice) : link);
        AdmitCheck(service, server.Check ?? service.Check, port, link);
        if (server.Forwarding == ForwardingMethod.Masq)
        {
            if (service.Port == FtpPort)
                AddOnce(Ftp, link);
            if (node is null)
                AddOnce(Notes, "With NAT, this host's default route must be the directors' VIP in its network, unless they use SNAT.");
            return;
        }

        if (node is not null && !node.Roles.Contains(NodeRole.RealServer))
            AddOnce(Notes, $"Its agent sets the VIP up after: edit --add /nodes/{node.Name}/roles=real-server");
        foreach (var vip in VipsOf(group, service))
        {
            if (server.Forwarding == ForwardingMethod.Ipip)
                AsTunnelEnd(group, vip, server, node);
            else if (node is null)
                AddOnce(SilentVips, (vip, "lo"));
        }
    }

    private void AdmitCheck(VirtualService service, HealthCheck check, int serverPort, Ingress link)
    {
        if (check.Type is not (CheckType.Connect or CheckType.Negotiate) || check.Address is not null)
            return;
        var followsService = check.Type == CheckType.Connect || check.Service == "sip";
        var isUdp = CheckServices.UsesUdp(check) || (followsService && check.Transport is null && service.Protocol == IpvsProtocol.Udp);
        if ((check.Port ?? serverPort) is > 0 and var port)
            AddOnce(Ports, (port, isUdp ? "udp" : "tcp", link));
    }

    private void AsTunnelEnd(Group group, IPAddress vip, RealServer server, Node? node)
    {
        const int ipip = 4, ipv6 = 41, gre = 47;
        var tunnel = server.Tunnel ?? new Tunnel();
        var outer = IPAddress.Parse(server.Address).AddressFamily;
        var carriesIpv4 = vip.AddressFamily == AddressFamily.InterNetwork;
        var protocol = tunnel.Type == IpvsTunnelType.Gre ? gre : carriesIpv4 ? ipip : ipv6;
        var directors = _topology.Nodes.Where(one => MayHold(group, one)).SelectMany(one => one.Addresses)
            .Select(own => IPAddress.Parse(own.Address)).Where(address => address.AddressFamily == outer).ToList();
        if (tunnel.Type == IpvsTunnelType.Gue)
            AddOnce(Notes, $"Also admit UDP port {tunnel.Port} for the tunnel, but only from the directors.");
        else if (directors.Count == 0)
            AddOnce(Notes, $"Also admit IP protocol {protocol} from the directors, whose addresses the topology does not name.");
        else
            directors.ForEach(director => AddOnce(Tunnels, (protocol, director, new Ingress(null, server.Address))));

        if (node is not null)
            return;
        if (tunnel.Type == IpvsTunnelType.Ipip && carriesIpv4 && outer == AddressFamily.InterNetwork)
            AddOnce(SilentVips, (vip, TunnelDevice));
        else
            AddOnce(Notes, $"These lines lack the tunnel for {vip}. An agent on this host sets it up; see \"add node --help\".");
    }
}
