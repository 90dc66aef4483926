using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Keepalived;

/// <summary>The nodes, heartbeat paths and timing of the cluster.</summary>
internal sealed class KeepalivedMembers(ImportContext context, List<KeepalivedFile> files, List<VirtualRouter> routers)
{
    /// <summary>A router may have an instance on each of a hundred VLANs; more paths than this add nothing.</summary>
    private const int MostPaths = 4;

    private const string Lan = "lan";

    private readonly ImportedMembership _members = new();

    public ImportedMembership Build()
    {
        var networks = routers.Where(router => router.IsUnicast).GroupBy(router => router.Interface, StringComparer.Ordinal)
            .Select(same => new UnicastNetwork([.. same.SelectMany(router => router.Instances)])).Take(MostPaths).ToList();
        var lan = networks.FirstOrDefault();
        var guessed = KeepalivedNodes.Name(files, file => AddressOf(file, lan) is { } address ? context.HostName(address) : null);
        foreach (var file in files)
        {
            if (lan is not null && !lan.Own.ContainsKey(file) && Asked(file.Node) is { } address)
                lan.Own[file] = address;
            _members.Nodes.Add(new ImportedNode(file.Node, file.Source.Lines[0],
                AddressOf(file, lan))
            { NameIsGuessed = guessed.Contains(file) });
        }

        if (lan is not null)
            Peers(lan);
        else if (files is [{ Instances.Count: > 0 } only])
            Others(only);
        foreach (var network in networks.Skip(1))
            FurtherPath(network);
        MulticastPaths();
        Timing();
        return _members;
    }

    private static string? AddressOf(KeepalivedFile file, UnicastNetwork? lan) => lan is not null
        ? lan.Own.GetValueOrDefault(file)
        : file.Instances.Select(instance => instance.Source).FirstOrDefault(source => source is not null);

    private string? Asked(string node) => context.HostAddress(node)
        ?? context.Ask("address." + node, ImportQuestionKind.Address, $"What is the IP address of {node}?", required: true);

    /// <summary>A peer without a file is a node too, unless it may be one of the files whose address is still unknown.</summary>
    private void Peers(UnicastNetwork lan)
    {
        _members.Paths.Add(new HeartbeatPath { Name = Lan, Kind = PathKind.Unicast, Port = _members.Port });
        if (files.Count > 1 && !files.TrueForAll(lan.Own.ContainsKey))
            return;
        foreach (var (address, entry) in lan.Unclaimed.Take(TopologyRules.MaxNodes))
        {
            var names = _members.Nodes.ConvertAll(node => node.Name);
            var known = context.HostName(address) is { } host && !names.Contains(host, StringComparer.Ordinal) ? host : null;
            var name = known ?? KeepalivedNodes.Unused(names);
            _members.Nodes.Add(new ImportedNode(name, entry.Line, address) { NameIsGuessed = known is null });
            entry.Line.Warning(entry.Words[0].Column,
                $"{address} becomes the node {name}. Its keepalived.conf is missing, so its priority and interfaces are assumed.");
        }
    }

    /// <summary>With multicast, a file says nothing of the other nodes.</summary>
    private void Others(KeepalivedFile file)
    {
        var answer = context.Ask("nodes.others", ImportQuestionKind.Text,
            $"Which other nodes run keepalived? Give their host names, separated by commas, or import their files too.", required: false);
        foreach (var name in (answer ?? "").Split([',', ' '], StringSplitOptions.RemoveEmptyEntries).Take(TopologyRules.MaxNodes))
        {
            if (!_members.Nodes.Exists(node => node.Name == name))
                _members.Nodes.Add(new ImportedNode(name, file.Source.Lines[0]));
        }
    }

    private void FurtherPath(UnicastNetwork network)
    {
        var (unclaimed, name) = (network.Unclaimed, FormattableString.Invariant($"{Lan}{_members.Paths.Count + 1}"));
        if (!files.TrueForAll(network.Own.ContainsKey) || unclaimed.Count != _members.Nodes.Count - files.Count)
        {
            var entry = network.Peers[0].Entry;
            entry.Line.Warning(entry.Words[0].Column,
                $"No heartbeats use this network, because the files lack some node's address in it.");
            return;
        }

        string[] addresses = [.. files.Select(file => network.Own[file]), .. unclaimed.Select(peer => peer.Address)];
        // Instances on several interfaces often send their adverts over the same addresses.
        if (_members.Nodes.Exists(node => addresses.Contains(node.Address, StringComparer.Ordinal)))
            return;
        _members.Paths.Add(new HeartbeatPath { Name = name, Kind = PathKind.Unicast, Port = _members.Port });
        foreach (var (i, address) in addresses.Index())
            _members.Nodes[i] = _members.Nodes[i] with { Addresses = [.. _members.Nodes[i].Addresses, new NodeAddress(name, address)] };
    }

    /// <summary>Broadcast reaches the same nodes as VRRP's link-local multicast. A network with only IPv6 has none.</summary>
    private void MulticastPaths()
    {
        var wires = routers.Where(router => router is { IsUnicast: false, Interface: not null })
            .GroupBy(router => router.Interface!, router => router.Instances, StringComparer.Ordinal)
            .Select(same => (Name: same.Key, Instances: same.SelectMany(instances => instances).ToList()))
            .OrderByDescending(wire => wire.Instances.DistinctBy(instance => instance.File).Count());
        foreach (var (name, instances) in wires.Take(MostPaths))
        {
            var ipv6 = instances.TrueForAll(instance => instance.IsIpv6);
            _members.Paths.Add(new HeartbeatPath
            {
                Name = ImportedNames.Plain((ipv6 ? "mcast-" : "bcast-") + name),
                Kind = ipv6 ? PathKind.Multicast : PathKind.Broadcast,
                Interface = name,
                Port = _members.Port,
                MulticastGroup = ipv6 ? "ff02::694" : null,
            });
        }
    }

    private void Timing()
    {
        var instances = files.SelectMany(file => file.Instances).ToList();
        if (instances.MinBy(instance => instance.AdvertMs) is not { } fastest)
            return;
        _members.KeepaliveMs = fastest.AdvertMs;
        _members.DeadtimeMs = Math.Min(1_800_000, fastest.AdvertMs * Math.Max(2, fastest.DownAdverts));
        _members.WarntimeMs = fastest.AdvertMs * 3 / 2;
        _members.InitdeadMs = Math.Max(10_000, 2 * _members.DeadtimeMs.Value);
        foreach (var other in instances.Where(instance => instance.AdvertMs * instance.DownAdverts != _members.DeadtimeMs))
            other.Line.Warning(1,
                $"A cluster has one timing: a node without heartbeats is declared dead after {_members.DeadtimeMs} ms here too.");
    }
}
