using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Planning;

/// <summary>A virtual MAC changes the interface on which a firewall sees a VIP's packets, and no agent can judge that firewall.</summary>
internal static class VirtualMacNotes
{
    public static IEnumerable<string> Of(ClusterTopology before, ClusterTopology after) =>
        Vips(after).ExceptBy(Vips(before).Select(vip => (vip.Address, vip.Device)), vip => (vip.Address, vip.Device))
            .DistinctBy(vip => vip.Device, StringComparer.Ordinal).Take(ProblemLimits.Most).Select(vip => Sentence.Text(
                $"Packets for {vip.Address} will arrive on {vip.Device}, where firewall rules and zones for {vip.Interface} do not apply. "
                + $"Allow that device on each node first."));

    private static IEnumerable<IpResource> Vips(ClusterTopology topology) =>
        topology.Groups.SelectMany(group => group.Resources.OfType<IpResource>()).Where(vip => vip.VirtualMac is not null);
}
