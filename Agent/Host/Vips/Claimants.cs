using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>The most telling kind is last.</summary>
internal enum ClaimantKind
{
    /// <summary>An ARP proxy, or a real server that is not quiet about the VIP. Neither serves it.</summary>
    Bystander,
    Stranger,

    /// <summary>It may be the peer, of which the topology names no address on this link.</summary>
    Unknown,
    Node,
}

/// <summary>A host that answers for a VIP.</summary>
/// <param name="Node">The node whose declared address it has.</param>
internal sealed record Claimant(PhysicalAddress Hardware, ClaimantKind Kind, string? Node = null);

/// <summary>Recognises a host that answers for a VIP by the other addresses that it answers for. Used by one thread.</summary>
internal sealed class Claimants(string node, IKernel kernel)
{
    private const int MostServers = 256;

    private static readonly TimeSpan AnswerWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Memory = TimeSpan.FromSeconds(10);

    /// <summary>Bits to flip in a VIP, for addresses near it of which hardly any host has two.</summary>
    private static readonly byte[] Nearby = [5, 11, 22, 45];

    private readonly Dictionary<(string Link, PhysicalAddress Hardware), Claimant> _known = [];
    private Instant _forgetAt = Instant.Past;

    /// <summary>The hosts that answer for each address. Empty if the link has just gone.</summary>
    public ILookup<IPAddress, PhysicalAddress> Ask(string link, IReadOnlyList<IPAddress> addresses)
    {
        var answers = new HashSet<(IPAddress Address, PhysicalAddress Hardware)>();
        try
        {
            for (var round = 0; round < 2; round++) // a frame may be lost
                answers.UnionWith(kernel.Announcer.LookUp(link, addresses, AnswerWait).SelectMany(a => a, (a, mac) => (a.Key, mac)));
        }
        catch (KernelException)
        {
            // That does not show that an address is in use.
        }

        return answers.ToLookup(answer => answer.Address, answer => answer.Hardware);
    }

    /// <summary>The most telling of those that answered for the VIP. Takes 0.2 s unless they are known.</summary>
    public Claimant Among(IReadOnlyList<PhysicalAddress> answered, InterfaceAddress vip, ClusterTopology topology)
    {
        if (LeaseClock.Now >= _forgetAt)
        {
            _known.Clear();
            _forgetAt = LeaseClock.Now + Memory;
        }

        try
        {
            if (answered.Any(hardware => !_known.ContainsKey((vip.Interface, hardware))))
                Learn(answered, vip, topology);
            return answered.Select(hardware => _known[(vip.Interface, hardware)]).MaxBy(claimant => claimant.Kind)!;
        }
        catch (KernelException)
        {
            return new(answered[0], ClaimantKind.Unknown);
        }
    }

    public static IEnumerable<IPAddress> Parse(IEnumerable<string> addresses) =>
        addresses.Select(text => IPAddress.TryParse(text, out var address) ? new IPAddress(address.GetAddressBytes()) : null)
            .OfType<IPAddress>();

    private static IPAddress Flip(IPAddress address, byte bits)
    {
        var bytes = address.GetAddressBytes();
        bytes[^1] ^= bits;
        return new(bytes);
    }

    private void Learn(IReadOnlyList<PhysicalAddress> answered, InterfaceAddress vip, ClusterTopology topology)
    {
        var (vips, hosts) = (AcceptedVips.Declared(topology), new ServerNodes(topology));
        var voters = topology.Nodes.Where(one => one.Votes > 0).ToList();
        var nodes = voters.SelectMany(one => Parse(one.Addresses.Select(a => a.Address)), (one, a) => (one.Name, Address: a)).ToList();
        var own = kernel.Addresses.List().Where(a => a.Interface == vip.Interface && !a.Address.IsIPv6LinkLocal)
            .Select(a => a.Address).Except(vips).DistinctBy(a => a.AddressFamily).ToList();
        var servers = Parse(topology.VirtualServices.SelectMany(service => service.RealServers)
            .Where(server => !voters.Exists(voter => voter.Name == hosts.Of(server))).Select(server => server.Address))
            .Except(vips).Take(MostServers).ToList();
        var nearby = Nearby.Select(bits => Flip(vip.Address, bits))
            .Except([.. vips, .. servers, .. nodes.Select(n => n.Address)]).ToList();
        var peerIsOnLink = kernel.Addresses.InterfacesFor([.. nodes.Where(n => n.Name != node).Select(n => n.Address)])
            .Contains(vip.Interface, StringComparer.Ordinal);
        var answers = Ask(vip.Interface, [.. nodes.Select(n => n.Address).Union([.. own, .. nearby, .. servers])]);
        foreach (var hardware in answered)
        {
            var isProxy = own.Exists(Has) || nearby.Count(Has) > 1;
            _known[(vip.Interface, hardware)] =
                !isProxy && nodes.Find(n => Has(n.Address)).Name is { } name ? new(hardware, ClaimantKind.Node, name)
                : isProxy || servers.Exists(Has) ? new(hardware, ClaimantKind.Bystander)
                : new(hardware, peerIsOnLink ? ClaimantKind.Stranger : ClaimantKind.Unknown);

            bool Has(IPAddress address) => answers[address].Contains(hardware);
        }
    }
}
