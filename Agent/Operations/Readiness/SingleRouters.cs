using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Readiness;

/// <summary>The routers without which no node could announce one of a group's routed VIPs.</summary>
internal static class SingleRouters
{
    public static IEnumerable<(string Router, string Group)> Of(ClusterStatus status, ClusterTopology topology)
    {
        var view = ClusterView.Of(status);
        foreach (var group in topology.Routing is null ? [] : EnabledResources.Of(topology).Groups.Where(group => !group.Disabled))
        {
            var excluded = view.Group(group.Name)?.Plan?.Candidates.Where(c => c.Verdict == "ruled-out").Select(c => c.Node) ?? [];
            var peerings = view.Reports.ExceptBy(excluded, report => report.Node, StringComparer.Ordinal)
                .SelectMany(report => report.Routing?.Peerings ?? []).ToList();
            var only =
                BgpRouting.VipsOf(group).Select(vip => Routers(peerings, vip.Address)).FirstOrDefault(routers => routers.Count == 1);
            if (only is not null)
                yield return (only[0], group.Name);
        }
    }

    private static List<string> Routers(List<PeeringReport> peerings, string vip) =>
        [.. peerings.Where(p => p.Carries(vip)).Select(p => p.RouterId ?? p.Neighbour).Distinct(StringComparer.Ordinal)];
}
