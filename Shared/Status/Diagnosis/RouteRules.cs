using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Routing daemons, their peerings, and routed VIPs that no router knows or that the wrong node announces.</summary>
internal static class RouteRules
{
    public static IEnumerable<Finding> Of(ClusterView view) => view.Status.Topology.Routing is not { } routing ? []
        : [.. Unknown(view, routing.Peerings), .. view.Reports.SelectMany(r => OfNode(view, r)), .. Unannounced(view), .. Stray(view)];

    /// <summary>Racks have different routers, so a peering need not exist on every node.</summary>
    private static IEnumerable<Finding> Unknown(ClusterView view, IReadOnlyList<string> peerings)
    {
        var daemons = view.Reports.Select(report => report.Routing).OfType<RoutingReport>().ToList();
        var unknown = peerings.Where(name => daemons.TrueForAll(d => d.UnknownPeerings.Contains(name, StringComparer.Ordinal))).ToList();
        if (unknown.Count > 0 && daemons.Count > 0 && view.Reports.Count == view.Status.Nodes.Count)
        {
            yield return new(ProblemCode.PeeringUnknown, Warning, SubjectKind.Cluster, "",
                $"No node's routing daemon has the peering {Some(unknown)}.", ProblemRemedies.CorrectPeerings);
        }
    }

    private static IEnumerable<Finding> OfNode(ClusterView view, NodeReport report)
    {
        if (report.Routing?.Peerings.Where(peering => !peering.IsUp()).ToList() is [_, ..] down)
        {
            yield return new(ProblemCode.PeeringDown, Warning, SubjectKind.Node, report.Node,
                $"The BGP session {Some(down.Select(peering => peering.Name))} of {report.Node} is down.", ProblemRemedies.CheckPeering);
        }

        if (report.Conditions.FirstOrDefault(c => c is { Kind: ConditionReport.RoutingKind, RulesOut: true }) is { } lack)
        {
            yield return new(ProblemCode.RoutingDown, Warning, SubjectKind.Node, report.Node,
                $"{report.Node} cannot announce routed VIPs: {lack.Detail}", report.Routing switch
                {
                    { Answers: true, Peerings: [] } => ProblemRemedies.CorrectPeerings,
                    { Answers: true } => ProblemRemedies.CheckPeering,
                    _ => ProblemRemedies.StartRouting(report.Node),
                })
            {
                Since = view.OnPortalClock(report, lack.Since),
                Suspects = [ProblemCode.PeeringUnknown, .. Keys(report.Node, ProblemCode.PeeringDown)],
            };
        }
    }

    private static IEnumerable<Finding> Unannounced(ClusterView view) =>
        from report in view.Reports
        where report.Routing is { Unannounced.Count: > 0 }
        let silent =
            report.Routing!.Unannounced.Intersect(report.HeldAddresses(), StringComparer.Ordinal).ToHashSet(StringComparer.Ordinal)
        from held in view.Groups
        let vips = held.Addresses.Where(vip => silent.Contains(vip) && !view.AnnouncersOf(vip).Any()).ToList()
        where vips.Count > 0
        select new Finding(ProblemCode.NotAnnounced, Critical, SubjectKind.Group, held.Name,
            $"{report.Node} holds {Some(vips)}, but its routing daemon confirms no announcement to a router.",
            report.Routing!.Peerings.Any(peering => peering.Carries(vips[0])) ? ProblemRemedies.ExportVips
                : report.Routing.Answers ? ProblemRemedies.CheckPeering : ProblemRemedies.StartRouting(report.Node))
        {
            Nodes = [report.Node],
            Data = [("address", vips[0])],
            Suspects = [.. Keys(report.Node, ProblemCode.RoutingDown), .. Keys(held.Name, ProblemCode.DeliveryFailed)],
        };

    /// <summary>The VIP of a disabled group may be served by something else, such as a predecessor.</summary>
    private static IEnumerable<Finding> Stray(ClusterView view) =>
        from report in view.Reports
        where report.Routing?.Stray is not null
        let vips = report.Routing!.Stray!.Except(report.HeldAddresses(), StringComparer.Ordinal)
            .Intersect(view.Groups.Where(one => one.IsWanted).SelectMany(one => one.Addresses), StringComparer.Ordinal).ToList()
        where vips.Count > 0
        select new Finding(ProblemCode.StrayRoute, Critical, SubjectKind.Node, report.Node,
            $"{report.Node} announces {Some(vips)} without holding it, so the traffic that routers send there is lost.",
            ProblemRemedies.WithdrawRoute(report.Node))
        {
            Data = [("address", vips[0])],
        };
}
