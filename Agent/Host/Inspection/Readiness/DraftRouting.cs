using System.Net;
using ClusterPortal.Agent.Host.Vips.Bgp;
using ClusterPortal.Agent.Linux;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Inspection.Readiness;

/// <summary>Compares a draft's routed VIPs with this host's routing daemon and networks.</summary>
internal static class DraftRouting
{
    /// <exception cref="KernelException">The routes cannot be read.</exception>
    public static IEnumerable<DraftFinding> Check(DraftRoutes? draft, IKernel kernel)
    {
        if (draft is null)
            yield break;
        var lacks = draft.Routing.Daemon == BgpDaemon.Other ? []
            : draft.Vips.Select(vip => vip.Contains(':', StringComparison.Ordinal)).Select(DaemonReading.Take(draft.Routing).Lack);
        if (lacks.FirstOrDefault(lack => lack is not null) is { } first)
            yield return new("/routing", DraftFinding.RoutingDown, Sentence.Text(first), DraftEffect.None);
        var connected = draft.Vips.Zip(kernel.Addresses.InterfacesFor([.. draft.Vips.Select(IPAddress.Parse)]))
            .Where(vip => vip.Second is not (null or BgpRouting.RouteDevice or BgpRouting.ClaimDevice or BgpRouting.AcceptDevice));
        foreach (var (vip, name) in connected.DistinctBy(vip => vip.Second, StringComparer.Ordinal))
        {
            yield return new("/routing", DraftFinding.RoutedOnLink,
                Sentence.Text($"the routed VIP {vip} is in a network of {name}"), DraftEffect.None);
        }
    }
}
