using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>VIPs and services that have stopped answering their observers, whether or not another rule knows why.</summary>
internal static class ServedRules
{
    /// <summary>It ranks last, so it is a verdict's reason only if nothing else is wrong.</summary>
    public const string NoPing = "no-ping";

    /// <summary>The findings of the other rules, and these, which have them as causes.</summary>
    public static IEnumerable<Finding> After(ClusterView view, IReadOnlyList<Finding> known)
    {
        var failing = view.Served.All.Where(one => one.FailsFor.Count > 0 || one is { State: ServedState.Served, LossyFor.Count: > 0 })
            .ToList();
        var vips = failing.Where(one => one.Service is null).ToLookup(one => (one.Address, one.State));

        // A service whose VIP is down is no second problem.
        var own = failing.Where(one => one.Service is null || !vips.Contains((one.Address, one.State)));
        List<Finding> causes = [.. known, .. SilentLinks(view), .. UnequalRoutes(view)];
        var unserved = own.GroupBy(one => (one.Group, one.Service, one.State)).Select(alike => Of(view, [.. alike], causes));
        return [.. causes, .. unserved, .. FailingChecks.Of(view), .. LocalOnlyRules.Of(view)];
    }

    /// <summary>
    /// Such a node proves no outage, but all is not well either: it could not serve the VIP, or in a pair the owner cannot send.
    /// </summary>
    private static IEnumerable<Finding> SilentLinks(ClusterView view) =>
        from report in view.Deciding
        let seen = report.Observations?.FirstOrDefault(one =>
            one is { State: ObservationState.Failed, LinkSilent: true, Worked: true, Addresses: [var vip, ..] }
            && view.HoldersOf(vip).Any() && view.Served.OfGroup(one.Group) is { State: not ServedState.NotServed })
        where seen is not null
        select new Finding(ProblemCode.LinkSilent, Warning, SubjectKind.Node, report.Node,
            $"{report.Node} no longer receives any frame on the interface that leads to {seen.Addresses[0]}, although it has a carrier.",
            ProblemRemedies.CheckObserver(report.Node))
        {
            Nodes = [report.Node],
            Since = view.OnPortalClock(report, seen.Since),
        };

    private static IEnumerable<Finding> UnequalRoutes(ClusterView view) =>
        from report in view.Deciding
        where report.Routes is not null
        let difference = view.Groups.Where(one => one.IsWanted && ClientCheck.IsTested(one.Enabled))
            .Select(one => Difference(view, one, report.Node)).FirstOrDefault(one => one is not null)
        where difference is not null
        select new Finding(ProblemCode.RoutesDiffer, Warning, SubjectKind.Node, report.Node, difference, ProblemRemedies.EqualRoutes)
        {
            Nodes = [report.Node],
        };

    private static Sentence? Difference(ClusterView view, GroupView group, string node)
    {
        if (RouteComparison.Lacking(view, group, node) is var (peer, route))
            return Lack(node, route.Network, peer);
        if (RouteComparison.Deviating(view, group, node) is var (owner, its, gateway))
            return (Sentence)$"{node} routes {its.Network} via {gateway}, but {owner} via {its.Gateway}.";
        return null;
    }

    private static Sentence Lack(string node, string network, string peer) => network switch
    {
        "0.0.0.0/0" => $"{node} has no default route, unlike {peer}. It cannot answer clients in other networks.",
        "::/0" => $"{node} has no IPv6 default route, unlike {peer}. It cannot answer clients in other networks.",
        _ => $"{node} has no route to {network}, unlike {peer}. It cannot answer clients there.",
    };

    private static Finding Of(ClusterView view, List<ServedStatus> alike, IReadOnlyList<Finding> known)
    {
        var first = alike[0];
        var (what, isDown) = (first.Service ?? Some(alike.Select(one => one.Address!)), first.State == ServedState.NotServed);
        var owners = alike.SelectMany(one => view.HoldersOf(one.Address!)).Distinct(StringComparer.Ordinal).ToList();
        var observers = alike.SelectMany(one => one.FailsFor.Concat(one.LossyFor)).Distinct(StringComparer.Ordinal).ToList();
        var kind = first.Service is null ? SubjectKind.Group : SubjectKind.Service;
        var subject = first.Service ?? first.Group;
        var fault = alike.TrueForAll(one => one.Fault == first.Fault) ? first.Fault : ServedFault.Other;
        var isNatOutage = isDown && fault == ServedFault.Stalls && UsesOnlyNat(view, first.Service);
        var remedy = isNatOutage ? ProblemRemedies.CheckNat(Some(owners)) : Remedy(first, fault, owners, observers);
        return new(isDown ? ProblemCode.NotServed : ProblemCode.PartlyServed, isDown ? Critical : Warning, kind, subject,
            isDown ? (Sentence)$"{what} is not served. {Sentence.Reported(first.Message)}"
                : first.State == ServedState.Unverified ? (Sentence)$"{what} may not be served. {Sentence.Reported(first.Message)}"
                : $"{what} is only partly served. {Sentence.Reported(first.Message)}",
            remedy)
        {
            Nodes = isDown ? owners : observers,
            Since = isDown ? alike.Min(one => one.Since) : null,
            Data = [("address", first.Address), ("group", first.Group), ("service", first.Service), ("observers", Names(observers)),
                ("reason", Reason(fault, isDown)), ("servers", first.StalledServers.Count > 0 ? Some(first.StalledServers) : null)],
            Suspects = [.. known.Where(cause => isDown ? Explains(cause, first, owners, view) : Hinders(cause, observers, fault))
                .Select(c => c.Key)],
        };
    }

    private static string? Reason(ServedFault fault, bool isDown) => fault switch
    {
        ServedFault.NoRoute when isDown => "no-route",
        ServedFault.NoRoute or ServedFault.Stalls => "stalls",
        ServedFault.Misdirected => "misdirected",
        ServedFault.NoPing => NoPing,
        ServedFault.ClosedPort => "closed-port",
        _ => null,
    };

    private static bool UsesOnlyNat(ClusterView view, string? service) => view.Status.Topology.VirtualServices
        .Any(one => one.Name == service && one.RealServers.All(server => server.Forwarding == ForwardingMethod.Masq));

    private static Sentence Remedy(ServedStatus status, ServedFault fault, List<string> owners, List<string> observers) => fault switch
    {
        ServedFault.NoRoute when status.State == ServedState.NotServed => ProblemRemedies.EqualRoutes,
        ServedFault.Stalls when status is { State: ServedState.NotServed, Service: null } =>
            ProblemRemedies.CheckHungService(Some(owners)),
        ServedFault.Stalls when status.State == ServedState.NotServed => ProblemRemedies.CheckForwarding(Some(owners)),
        ServedFault.Stalls when status.StalledServers.Count > 0 => ProblemRemedies.CheckStalledServer(Some(status.StalledServers)),
        ServedFault.NoRoute or ServedFault.Stalls => ProblemRemedies.CheckReturnPath(Some(owners)),
        ServedFault.Misdirected => ProblemRemedies.AnnounceAgain(Some(owners)),
        ServedFault.ClosedPort => ProblemRemedies.OpenPort(status.Group),
        _ when status.Evidence == ServedEvidence.Traffic => ProblemRemedies.AdmitObservers(Some(observers), status.Group),
        _ when status.State == ServedState.Served => ProblemRemedies.CheckObserver(Some(observers)),
        _ when owners.Count > 0 => ProblemRemedies.CheckOwner(Some(owners)),
        _ => ProblemRemedies.FixCauses,
    };

    /// <summary>Whatever is wrong with the group, the service or the owner, so that a new rule needs no entry here.</summary>
    private static bool Explains(Finding cause, ServedStatus outage, List<string> owners, ClusterView view) => cause.Kind switch
    {
        _ when cause.Severity == Info || cause.Code == ProblemCode.CertificateExpired => false,
        SubjectKind.Cluster => cause.Severity == Critical,
        SubjectKind.Group => cause.Subject == outage.Group && (cause.Severity == Critical || cause.Nodes.Any(owners.Contains))
            && cause.Code != ProblemCode.GroupPinned,
        SubjectKind.Condition =>
            cause.Subject.StartsWith(outage.Group + "/", StringComparison.Ordinal) && cause.Nodes.Any(owners.Contains),
        SubjectKind.Service => cause.Severity == Critical
            && (cause.Subject == outage.Service
                || (outage.Service is null && view.Served.OfService(cause.Subject)?.Address == outage.Address)),
        SubjectKind.Node => IsOn(cause, owners),
        _ => false,
    };

    /// <summary>A heartbeat path that is down for an observer is most likely the network over which it tests.</summary>
    private static bool Hinders(Finding cause, List<string> observers, ServedFault fault) => IsOn(cause, observers)
        || (fault == ServedFault.Other && cause.Code == ProblemCode.PathDown && cause.Nodes.Any(observers.Contains));

    private static bool IsOn(Finding cause, List<string> nodes) =>
        cause is { Kind: SubjectKind.Node, Severity: > Info } && nodes.Contains(cause.Subject);
}
