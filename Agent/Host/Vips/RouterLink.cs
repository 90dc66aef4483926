using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>An interface with VIPs and a default router. A neighbour's answer shows that frames pass its switch port both ways.</summary>
/// <param name="Source">This node's address there. A request from a VIP would announce it.</param>
/// <param name="Peers">The addresses of some other nodes on its network.</param>
internal sealed record RouterLink(
    string Name, IPAddress Router, IPAddress Source, IReadOnlyList<IPAddress> Peers, IReadOnlySet<IPAddress> Vips)
{
    /// <summary>A switch with dynamic ARP inspection disables a port above 15 packets a second.</summary>
    private const int MostPeers = 2;

    private static readonly TimeSpan AnswerWait = TimeSpan.FromMilliseconds(150);

    /// <summary>The benchmarking ranges (RFC 2544, RFC 5180) take the default routes. No packet is sent to them.</summary>
    private static readonly IPAddress[] FarAway = [IPAddress.Parse("198.18.0.1"), IPAddress.Parse("2001:2::1")];

    /// <summary>A gateway that is a VIP or a node does not count, because it falls silent together with the peer.</summary>
    public static List<RouterLink> AllOf(string node, ClusterTopology topology, IKernel kernel, IVipClient client)
    {
        var vips = topology.Groups.Where(group => !group.OnEveryMember && Planner.IsCandidate(topology, group, node))
            .SelectMany(group => group.Resources.OfType<IpResource>().Where(vip => IsWatched(vip, group))).ToList();
        var places = ServiceAddresses.OnWires(vips, kernel).ToLookup(vip => vip.Interface, vip => vip.Address, StringComparer.Ordinal);
        var peers = Claimants.Parse(topology.Nodes.Where(one => one.Name != node).SelectMany(one => one.Addresses).Select(a => a.Address))
            .ToList();
        var onLink = peers.Zip(client.PathsTo(peers)).Where(peer => peer.Second is { IsRouted: false, IsLocal: false })
            .ToLookup(peer => peer.Second!.Link.Name, peer => peer.First, StringComparer.Ordinal);
        var ofCluster = peers.Union(AcceptedVips.Declared(topology)).ToHashSet();
        var links = from path in client.PathsTo(FarAway).OfType<ClientPath>()
                    where path is { Gateway: { } gateway, Source: { } source } && !ofCluster.Overlaps([gateway, source])
                    let name = path.Link.Name
                    where places.Contains(name)
                    let neighbours = onLink[name].Where(peer => peer.AddressFamily == path.Gateway!.AddressFamily).Take(MostPeers)
                    select new RouterLink(name, path.Gateway!, path.Source!, [.. neighbours], places[name].ToHashSet());
        return [.. links.DistinctBy(link => link.Name, StringComparer.Ordinal)];
    }

    public bool RouterAnswers(IVipClient client) => AnyAnswers(client, [Router]) || AnyAnswers(client, [Router]);

    /// <summary>The router is asked twice, because a frame may be lost.</summary>
    public bool NeighbourAnswers(IVipClient client) => AnyAnswers(client, [Router]) || AnyAnswers(client, [Router, .. Peers]);

    /// <summary>Null: nothing speaks against the switch port.</summary>
    public MissedProbe? Probe(IVipClient client)
    {
        var before = Path(client)?.Received;
        return NeighbourAnswers(client) || Path(client) is not { } after ? null : new(before, after.Received);
    }

    /// <summary>Null: the interface has lost its carrier, or the default route is another by now.</summary>
    private ClientPath? Path(IVipClient client) => client.PathsTo(FarAway).FirstOrDefault(path =>
        path is { Link.Carrier: true } && path.Link.Name == Name && Router.Equals(path.Gateway) && Source.Equals(path.Source));

    private static bool IsWatched(IpResource vip, Group group) =>
        vip is { Exclusive: true, TrackCarrier: not false } && !group.IsInCloud(vip);

    /// <summary>A question that this host has refused to send shows nothing against the port.</summary>
    private bool AnyAnswers(IVipClient client, List<IPAddress> asked) => Path(client) is { } path
        && client.Ask(asked.ConvertAll(address => new VipQuery(address, path, IsEcho: false)), AnswerWait)
            .Any(answer => answer.Answered || answer.Refusal is not null);
}
