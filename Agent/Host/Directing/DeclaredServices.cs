using System.Net;
using System.Net.Sockets;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Directing;

/// <summary>A virtual service with the group whose director holds it.</summary>
/// <param name="Servers">What identifies its real servers in the table, in the order of their declaration.</param>
public sealed record DeclaredService(VirtualService Service, IpvsServiceKey Key, Group Group, DirectorResource Director, IReadOnlyList<IpvsDestinationKey> Servers)
{
    public TableDrift Drift => Director.Drift ?? TableDrift.Repair;

    public IpvsDestinationKey? Fallback { get; } = Service.Fallback is { } server ? IpvsCompiler.FallbackKey(Service, server) : null;

    /// <value>Where its clients connect. For a firewall mark it is the group's first VIP of that family; null: there is none.</value>
    internal IPAddress? Vip => Key.Address ?? Group.Resources.OfType<IpResource>().Select(vip => IPAddress.Parse(vip.Address))
        .FirstOrDefault(vip => vip.AddressFamily == AddressFamily.InterNetworkV6 == Key.Ipv6);

    internal bool HasFallback => Fallback is not null && Service.Check.Type != CheckType.Off;

    internal bool IsUdp => Service is { Fwmark: null, Protocol: IpvsProtocol.Udp };

    internal bool MayHaveUdpFlows => !Service.OnePacket && (IsUdp || Service.Fwmark is not null);

    /// <summary>One of its servers as <see cref="DirectorNotes"/> names it: <c>web 192.0.2.11:80</c>.</summary>
    internal string PlaceOf(IpvsDestinationKey server) => $"{Service.Name} {IpvsCompiler.Endpoint(server)}";

    /// <summary>One of its real servers is this very node.</summary>
    public bool IsServedBy(IReadOnlySet<IPAddress> own) => Servers.Any(s => own.Contains(s.Address));
}

/// <summary>The services that directors hold, worked out once for each revision.</summary>
public sealed class DeclaredServices
{
    public static readonly DeclaredServices None = new();

    private readonly Dictionary<IpvsServiceKey, DeclaredService> _byKey = [];
    private readonly Dictionary<string, DeclaredService> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<IPAddress, string> _nodes = [];

    public DeclaredServices(ClusterTopology topology)
    {
        foreach (var node in topology.Nodes)
        {
            foreach (var address in node.Addresses)
            {
                if (IPAddress.TryParse(address.Address, out var parsed))
                    _nodes[parsed] = node.Name;
            }
        }

        foreach (var group in topology.Groups)
        {
            foreach (var service in IpvsCompiler.ServicesOf(topology, group))
            {
                var director = group.Resources.OfType<DirectorResource>().First(d => d.VirtualServices.Count == 0 || d.VirtualServices.Contains(service.Name, StringComparer.Ordinal));
                var declared = new DeclaredService(service, IpvsCompiler.Key(service), group, director, [.. service.RealServers.Select(r => IpvsCompiler.DestinationKey(service, r))]);
                if (_byKey.TryAdd(declared.Key, declared))
                    _byName[service.Name] = declared;
            }
        }
    }

    /// <summary>Names of nodes by their addresses.</summary>
    public IReadOnlyDictionary<IPAddress, string> Nodes => _nodes;

    private DeclaredServices()
    {
    }

    public IReadOnlyCollection<DeclaredService> All => _byKey.Values;

    public DeclaredService? Find(IpvsServiceKey key) => _byKey.GetValueOrDefault(key);

    public DeclaredService? Find(string name) => _byName.GetValueOrDefault(name);
}
