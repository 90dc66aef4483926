using System.Net;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Formats.Common;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>Heartbeat paths for corosync's rings.</summary>
internal sealed class ClusterPaths(ImportContext context, ImportedMembership members, ClusterNodes nodes)
{
    /// <summary>A unicast path for each ring on which all addresses are known, and otherwise a broadcast on its network.</summary>
    public void Add(CorosyncFile corosync, IReadOnlyList<IpResource> vips, List<ImportNote> notes)
    {
        void Note(string word, Sentence text) => notes.Add(ImportNote.Of(word, text) with { Differs = true });
        var rings = nodes.Names.SelectMany(n => nodes.RingsOf(n).Keys).Concat(corosync.Networks.Keys).Distinct().Order().ToList();
        foreach (var (i, ring) in rings.DefaultIfEmpty().Index().Where(_ => nodes.Names.Count > 0))
        {
            var (first, name) = (i == 0, i == 0 ? "lan" : $"ring{ring}");
            var addresses = nodes.Names.ConvertAll(node => AddressOf(node, ring, first));
            var broadcast = Broadcast(name, corosync.Networks.GetValueOrDefault(ring), first ? vips : []);
            if (addresses.TrueForAll(a => a is not null))
                Unicast(name, addresses);
            else if (broadcast is not null && !members.Paths.Exists(p => p.Network == broadcast.Network && p.Kind is PathKind.Broadcast))
            {
                members.Paths.Add(broadcast);
                Note("no-addresses", $"The nodes' addresses are not known, so the path {broadcast.Name} uses broadcast on "
                    + $"{broadcast.Interface ?? broadcast.Network}. "
                    + $"Where broadcast does not work, as in most clouds, give the addresses or import /etc/hosts too.");
            }
            else if (!first)
                Note("ring-missing", $"Ring {ring} is not imported, because some of its addresses are not known. Import /etc/hosts too.");
        }
    }

    private string? AddressOf(string node, int ring, bool first)
    {
        // Debian's /etc/hosts gives a machine's own name the address 127.0.1.1.
        string? Usable(string? text) =>
            Addresses.Parse(text ?? "") is { } ip && (nodes.Names.Count == 1 || !IPAddress.IsLoopback(ip)) ? ip.ToString() : null;
        var host = nodes.RingsOf(node).GetValueOrDefault(ring);
        var address = Usable(host) ?? Usable(host is null ? null : context.HostAddress(host));
        if (!first)
            return address;
        address ??= Usable(context.HostAddress(node)) ?? context.AskAddress(node, required: false);
        nodes.Change(node, known => known with { Address = address });
        return address;
    }

    private void Unicast(string name, List<string?> addresses)
    {
        members.Paths.Add(new HeartbeatPath { Name = name, Kind = PathKind.Unicast });
        foreach (var (node, address) in nodes.Names.Zip(addresses))
            nodes.Change(node, known => known with { Addresses = [.. known.Addresses, new NodeAddress(name, address!)] });
    }

    /// <summary>Every node is on corosync's network, and on that of a VIP.</summary>
    private static HeartbeatPath? Broadcast(string name, string? network, IReadOnlyList<IpResource> vips)
    {
        var path = new HeartbeatPath { Name = name == "lan" ? "broadcast" : name, Kind = PathKind.Broadcast };
        network = LoopbackPaths.IsLoopbackNetwork(network) ? null : network;
        if (vips.FirstOrDefault(v => v.Interface is not null && !HostOnlyInterfaces.Contains(v.Interface)) is { } bound && network is null)
            return path with { Interface = bound.Interface };
        network ??= vips.FirstOrDefault(v => v.Interface is null && !v.Address.Contains(':', StringComparison.Ordinal))?.Address;
        return network is null || network.Contains(':', StringComparison.Ordinal) ? null : path with { Network = network };
    }
}
