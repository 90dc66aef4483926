using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats;

/// <summary>Makes heartbeat paths of the media of ha.cf, and a path over the service network where all nodes need one.</summary>
internal sealed class ImportedPaths
{
    /// <value>The path over the addresses that hosts and the user name.</value>
    public const string Lan = "lan";

    private const int MaxInterfaceName = 15;

    private readonly List<HeartbeatPath> _paths = [];
    private readonly List<HeartbeatPath> _standIns = [];
    private readonly ImportedMembership _members;
    private readonly ImportContext _context;

    private ImportedPaths(ImportedMembership members, ImportContext context) => (_members, _context) = (members, context);

    public IReadOnlyList<HeartbeatPath> Paths => _paths;

    public bool HasLan => _paths.Exists(p => p.Name == Lan);

    /// <param name="withVoters">Nodes that the files do not name must be heard too.</param>
    public static ImportedPaths Build(ImportedCluster cluster, ImportContext context, bool withVoters)
    {
        var members = cluster.Members;
        var paths = new ImportedPaths(members, context);
        var dropped = members.Nodes.Count > 1 && DropHostOnly(cluster);
        paths._paths.AddRange(members.Paths);
        foreach (var medium in members.Media.Where(m => m.Kind is not PathKind.Unicast))
        {
            if (withVoters && paths.IsOnLan(medium, cluster.Groups))
                medium.Line.Translated($"The unicast path {Lan} replaces it, because that uses {medium.Interface} too.");
            else
                paths.Add(medium);
        }

        foreach (var medium in members.Media.Where(m => m.Kind is PathKind.Unicast))
            paths.Unicast(medium, withVoters);
        if (withVoters
            || (paths._paths.Count == 0 && (members.Nodes.Count > 1 ? paths.AskAddresses(required: false) : paths.AddressesKnown)))
            paths.AddLan(members.Port);
        if (paths._paths.Count == 0 && members.Nodes.Count > 1)
            paths.Guess(cluster, dropped);
        if (paths.HasLan)
            paths.AskAddresses(required: true);
        return paths;
    }

    public string? AddressOf(ImportedNode node) =>
        node.Address ?? node.Addresses.FirstOrDefault(a => a.Path == Lan)?.Address ?? _context.AddressOf(node.Name);

    /// <summary>The interfaces and serial ports of paths that may be cross-over cables, because no VIP names them.</summary>
    public IEnumerable<string> PrivatePorts(IEnumerable<Group> groups) => _paths
        .Where(path => path.Kind is not PathKind.Unicast)
        .Select(LocalInterfaces.PortOf).OfType<string>()
        .Where(port => port.Length is > 0 and <= MaxInterfaceName && !port.Contains(':', StringComparison.Ordinal))
        .Except(groups.SelectMany(g => g.Resources).OfType<IpResource>().Select(ip => ip.Interface ?? ""), StringComparer.Ordinal);

    private bool AddressesKnown => _members.Nodes.Count > 0 && _members.Nodes.TrueForAll(n => AddressOf(n) is not null);

    /// <summary>A VIP shows that the nodes' main addresses are on the medium's interface, so two paths would share one wire.</summary>
    private bool IsOnLan(Medium medium, IEnumerable<Group> groups) => medium.Interface is not null && AddressesKnown
        && groups.SelectMany(g => g.Resources).OfType<IpResource>().Any(vip => vip.Interface == medium.Interface
            && IPNetwork.TryParse(FormattableString.Invariant($"{vip.Address}/{vip.PrefixLength}"), out var network)
            && _members.Nodes.TrueForAll(node => IPAddress.TryParse(AddressOf(node), out var own) && network.Contains(own)));

    private bool AskAddresses(bool required)
    {
        foreach (var node in _members.Nodes.Where(n =>
            n.Address is null && n.Addresses.All(a => a.Path != Lan) && _context.HostAddress(n.Name) is null))
            _context.AskAddress(node.Name, required);
        return AddressesKnown;
    }

    /// <summary>True if the files name a path or medium that reaches no other node.</summary>
    private static bool DropHostOnly(ImportedCluster cluster)
    {
        var (media, paths) = (cluster.Members.Media, cluster.Members.Paths);
        foreach (var medium in media.Where(m => HostOnlyInterfaces.Contains(m.Interface)))
            medium.Line.Warning(medium.Column, Unused(medium.Interface));
        foreach (var path in paths.Where(p => HostOnlyInterfaces.Contains(p.Interface)))
            cluster.Notes.Add(ImportNote.Of("path-host-only", Unused(path.Interface)) with { Differs = true });
        return media.RemoveAll(m => HostOnlyInterfaces.Contains(m.Interface))
            + paths.RemoveAll(p => HostOnlyInterfaces.Contains(p.Interface)) > 0;

        static Sentence Unused(string? device) => $"No heartbeats use {device}, because it reaches no other node.";
    }

    /// <summary>The files of a cluster without its communication layer, such as a CIB alone.</summary>
    /// <param name="dropped">The files named only interfaces that reach no other node.</param>
    private void Guess(ImportedCluster cluster, bool dropped)
    {
        var named = cluster.Groups.SelectMany(g => g.Resources).OfType<IpResource>().Select(ip => ip.Interface).OfType<string>().ToList();
        var device = named.Count == 0 ? "eth0" : named.Find(name => !HostOnlyInterfaces.Contains(name));
        if (dropped || device is null)
        {
            AddLan(_members.Port);
            return;
        }

        _paths.Add(new HeartbeatPath { Name = ImportedNames.Plain("bcast-" + device), Kind = PathKind.Broadcast, Interface = device });
        cluster.Notes.Add(
            ImportNote.Of("path-guessed", $"The files do not say how the nodes reach each other, so heartbeats are broadcast "
            + $"on {device}. Give the nodes' addresses to use unicast instead.") with
            { Differs = true });
    }

    private void Add(Medium medium)
    {
        var path = new HeartbeatPath { Name = Name(medium), Kind = medium.Kind, Interface = medium.Interface, Device = medium.Device };
        path = medium.Kind switch
        {
            PathKind.Serial => path with { Baud = medium.Baud },
            PathKind.Multicast => path with { Port = medium.Port, MulticastGroup = medium.Address, Ttl = medium.Ttl },
            _ => path with { Port = medium.Port },
        };
        if (_paths.Find(p => p.Name == path.Name) is not null)
        {
            if (_paths.Contains(path))
            {
                medium.Line.Applied($"Heartbeat path {path.Name}: {Meaning(path)}.");
                return;
            }
            path = path with { Name = $"{path.Name}-{_paths.Count + 1}" };
        }
        _paths.Add(path);
        medium.Line.Applied($"Heartbeat path {path.Name}: {Meaning(path)}.");
    }

    private static Sentence Meaning(HeartbeatPath path) => path.Kind switch
    {
        PathKind.Serial => $"serial line {path.Device} at {path.Baud} bit/s",
        PathKind.Multicast => $"multicast to {path.MulticastGroup} on {path.Interface}, UDP port {path.Port}",
        _ => $"broadcast on {path.Interface}, UDP port {path.Port}",
    };

    /// <summary>A unicast path needs every node's address, and this medium has only a peer's.</summary>
    private void Unicast(Medium medium, bool withVoters)
    {
        var node = _members.Nodes.Find(n => AddressOf(n) == medium.Address)?.Name;
        if (_paths.Find(p => p.Kind is PathKind.Broadcast or PathKind.Multicast && p.Interface == medium.Interface) is { } same
            && !_standIns.Contains(same))
        {
            medium.Line.Translated(
                $"Carried by path {same.Name}, which reaches the peer {medium.Address} over the same interface and wire. heartbeat counted two media here. "
                + $"A unicast path needs every node's address on {medium.Interface}, and this file has the peer's alone.");
        }
        else if (AskAddresses(required: withVoters) && node is not null)
        {
            AddLan(medium.Port);
            medium.Line.Translated($"{medium.Address} is the address of {node}: the unicast path {Lan} joins all nodes.");
        }
        else if (AddressesKnown)
        {
            AddLan(medium.Port);
            medium.Line.Warning(medium.Column,
                $"Heartbeats will use the nodes' main addresses instead of {medium.Address} on {medium.Interface}, "
                + $"because the other addresses on that network are unknown. Import each node's file, or give the addresses.");
        }
        else
            Broadcast(medium);
    }

    private void Broadcast(Medium medium)
    {
        var path = new HeartbeatPath { Name = Name(medium), Kind = PathKind.Broadcast, Interface = medium.Interface, Port = medium.Port };
        if (!_paths.Exists(p => p.Name == path.Name))
        {
            _paths.Add(path);
            _standIns.Add(path);
        }
        medium.Line.Warning(medium.Column,
            $"Heartbeats will be broadcast on {medium.Interface}, because the files do not give every node's address. "
            + $"If this network drops broadcasts, as most clouds do, give the addresses or import each node's file.");
    }

    private void AddLan(int port)
    {
        if (!HasLan)
            _paths.Add(new HeartbeatPath { Name = Lan, Kind = PathKind.Unicast, Port = port });
    }

    private static string Name(Medium medium) => ImportedNames.Plain(medium.Kind switch
    {
        PathKind.Serial => "serial-" + medium.Device![(medium.Device!.LastIndexOf('/') + 1)..],
        PathKind.Multicast => "mcast-" + medium.Interface,
        _ => "bcast-" + medium.Interface,
    });
}
