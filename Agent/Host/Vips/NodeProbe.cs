using System.Net;
using System.Net.NetworkInformation;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Networking;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Finds out whether a node that sends no heartbeats answers for a VIP itself. The answer of a surviving node, a proxy, a router or
/// another real server does not count. Used by one thread.
/// </summary>
/// <param name="node">The one that asks.</param>
internal sealed class NodeProbe(string node, IKernel kernel)
{
    private readonly Claimants _claimants = new(node, kernel);

    /// <summary>Takes 0.2 s, and up to 0.4 s more for each VIP that is answered. It asks for one VIP of each group.</summary>
    /// <param name="own">This node's report, which tells the groups that the survivors run.</param>
    /// <returns>A VIP for which the node answers; null: there is none, or this host cannot ask.</returns>
    public IPAddress? VipOf(string silent, ClusterTopology topology, NodeReport own)
    {
        try
        {
            var vips = VipsFor(silent, topology, own);
            var places = ServiceAddresses.OnWires(vips, kernel).ToList();
            return AnsweredByVirtualMac(vips, places) ?? AnsweredBy(silent, places, topology);
        }
        catch (KernelException)
        {
            return null;
        }
    }

    /// <summary>Only a node answers from a virtual MAC. <see cref="AddressProbe"/> would take it for this host's own device.</summary>
    public IPAddress? AnsweredByVirtualMac(List<IpResource> vips, List<InterfaceAddress> places)
    {
        var macs = vips.Where(vip => vip.VirtualMac is not null)
            .ToLookup(vip => IPAddress.Parse(vip.Address), vip => PhysicalAddress.Parse(vip.VirtualMac!.Address));
        var answers = places.Where(place => macs.Contains(place.Address)).GroupBy(place => place.Interface, StringComparer.Ordinal)
            .SelectMany(link => _claimants.Ask(link.Key, [.. link.Select(place => place.Address)]));
        return answers.FirstOrDefault(answer => answer.Intersect(macs[answer.Key]).Any())?.Key;
    }

    /// <summary>A cloud answers for every address. A node that has been removed from the topology may have any group.</summary>
    private static List<IpResource> VipsFor(string silent, ClusterTopology topology, NodeReport own)
    {
        var isRemoved = topology.Nodes.All(one => one.Name != silent);
        var ofSurvivors = own.Groups.Where(group => group.RunningPeer is not null).Select(group => group.Group);
        return [.. topology.Groups.ExceptBy(ofSurvivors, group => group.Name, StringComparer.Ordinal)
            .Where(group => !group.OnEveryMember && (isRemoved || Planner.IsCandidate(topology, group, silent)))
            .SelectMany(group => group.Resources.OfType<IpResource>().Where(vip => vip.Exclusive && !group.IsInCloud(vip)).Take(1))];
    }

    /// <summary>Those of its heartbeats, and those under which it is a real server.</summary>
    private static IEnumerable<IPAddress> AddressesOf(Node one, ClusterTopology topology)
    {
        var hosts = new ServerNodes(topology);
        var servers = topology.VirtualServices.SelectMany(service => service.RealServers).Where(server => hosts.Of(server) == one.Name);
        return Claimants.Parse([.. one.Addresses.Select(a => a.Address), .. servers.Select(server => server.Address)]);
    }

    /// <summary>Linux's proxy ARP ignores these probes, because they name no sender.</summary>
    private IPAddress? AnsweredBy(string silent, List<InterfaceAddress> places, ClusterTopology topology)
    {
        var answered = from answer in AddressProbe.Run(kernel, places, own: [])
                       from hardware in answer.Value?.Split(", ").Select(PhysicalAddress.Parse) ?? []
                       select (Vip: answer.Key, Hardware: hardware);
        return answered.DistinctBy(one => (one.Vip.Interface, one.Hardware))
            .Where(one => BelongsTo(silent, one.Hardware, one.Vip, topology)).Select(one => one.Vip.Address).FirstOrDefault();
    }

    /// <summary>Where the topology names no address of the node on this link, a host that is nobody else is taken for it.</summary>
    private bool BelongsTo(string silent, PhysicalAddress hardware, InterfaceAddress vip, ClusterTopology topology)
    {
        var claimant = _claimants.Among([hardware], vip, topology);
        if (claimant.Kind is ClaimantKind.Node or ClaimantKind.Bystander)
            return claimant.Node == silent;
        var vips = AcceptedVips.Declared(topology);
        var its = topology.Nodes.Where(one => one.Name == silent).SelectMany(one => AddressesOf(one, topology)).Except(vips).ToList();
        var gateways = kernel.Routes.List().Select(route => route.Gateway).OfType<IPAddress>();
        var others = topology.Nodes.Where(one => one.Name != silent).SelectMany(one => AddressesOf(one, topology))
            .Concat(gateways).Except([.. vips, .. its]).ToList();
        var answers = _claimants.Ask(vip.Interface, [.. its, .. others]);
        if (its.Exists(Has))
            return true;
        var isOnLink = kernel.Addresses.InterfacesFor(its).Contains(vip.Interface, StringComparer.Ordinal);
        return !isOnLink && !others.Exists(Has);

        bool Has(IPAddress address) => answers[address].Contains(hardware);
    }
}
