using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>Warns of a change that takes connection tracking from NAT. It is only a note, because no plan knows the firewall.</summary>
internal static class ConntrackNotes
{
    public static IEnumerable<string> Of(ClusterTopology before, ClusterTopology after)
    {
        if (!IsTracked(before) || IsTracked(after))
            return [];
        if (after.VirtualServices.FirstOrDefault(UsesNat) is not { } service)
            return [];
        return [Sentence.Text($"Without conntrack, a stateful firewall or SNAT on the directors stops {service.Name}, which uses masq.")];
    }

    private static bool IsTracked(ClusterTopology topology) =>
        topology.Groups.SelectMany(group => group.Resources).Any(resource => resource is DirectorResource { Conntrack: true });

    private static bool UsesNat(VirtualService service) => service.RealServers.Any(server => server.Forwarding == ForwardingMethod.Masq);
}
