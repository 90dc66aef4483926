using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Virtual services, their real servers and the directors' tables.</summary>
internal static class ServiceRules
{
    public static IEnumerable<Finding> Of(ClusterView view) =>
    [
        .. NetworkSilence.IsTotal(view) ? [] : FailedChecks(view),
        .. view.Reports.SelectMany(report => LostServers(view, report)),
        .. view.Services.Select(service => Dead(view, service)).OfType<Finding>(),
        .. NotHeld(view.Status.Topology),
        .. view.Reports.SelectMany(Table),
        .. SyncRules.Of(view),
        .. Refusals(view),
    ];

    /// <summary>
    /// A server that works for the director with the clients is not down, whatever a standby finds. Nor do the checks of a
    /// director that is cut off say anything about a server.
    /// </summary>
    private static IEnumerable<Finding> FailedChecks(ClusterView view)
    {
        var cutOff = CutOff(view);
        var failed = view.Deciding.SelectMany(r => r.Checks.Where(c => c.State == CheckState.Down).Select(c => (Report: r, Check: c)))
            .GroupBy(found => found.Check.Service, StringComparer.Ordinal)
            .Select(service => (Health: view.HealthOf(service.Key), Checks: service))
            .SelectMany(service => service.Checks,
                (service, found) => (State: service.Health.StateOf(found.Check.RealServer), Found: found))
            .ToLookup(one => cutOff.Contains((one.Found.Report.Node, one.Found.Check.Service)) ? CheckState.Up : one.State,
                one => one.Found);
        return
        [
            .. DownServers.Of(view, failed[CheckState.Down].Concat(failed[CheckState.Unknown])),
            // One that the active director finds failing is about to be down there too.
            .. failed[CheckState.Up].GroupBy(found => found.Report.Node, StringComparer.Ordinal)
                .Select(node => Unreachable(view, [.. node])),
        ];
    }

    /// <summary>Each director that alone reaches no real server of a group, with each service of that group.</summary>
    private static HashSet<(string Node, string Service)> CutOff(ClusterView view) =>
    [
        .. from report in view.Reports
           from mark in report.Conditions
           where mark is { Kind: ConditionReport.ServersKind, RulesOut: true }
           from held in view.Status.Topology.Groups
           where held.Name == mark.Group
           from service in IpvsCompiler.ServicesOf(view.Status.Topology, held)
           select (report.Node, service.Name),
    ];

    private static Finding Unreachable(ClusterView view, List<(NodeReport Report, CheckReport Check)> failed)
    {
        var (report, first) = failed[0];
        var servers = Some(failed.Select(found => found.Check.RealServer));
        return new(ProblemCode.ServersUnreachable, Warning, SubjectKind.Node, report.Node,
            $"{report.Node} cannot use {servers}, which another director can: {first.Detail}",
            ProblemRemedies.ReachServers(report.Node))
        { Since = failed.Min(found => view.OnPortalClock(report, found.Check.Since)), Data = [("service", first.Service)] };
    }

    private static IEnumerable<Finding> LostServers(ClusterView view, NodeReport director) =>
        Balancing.Unconfirmed(view.Status.Topology, director).Select(server => new Finding(
            ProblemCode.ServerLost, Warning, SubjectKind.RealServer, server,
            $"Real server {server} is on a lost node and still gets connections, although no check has confirmed it since.",
            ProblemRemedies.AwaitCheck)
        { Nodes = [director.Node], Suspects = director.Peers.Where(peer => !peer.Up).SelectMany(peer => Absence(peer.Node)) });

    /// <summary>Null: a real server takes its new connections, or no reporting node gets them.</summary>
    public static Finding? Dead(ClusterView view, ServiceView service)
    {
        if (service.Outage(view.Status.Cluster.Revision) is not { } reason)
            return null;
        var (name, node) = (service.Declared.Name, service.Director!.Node);
        // The table follows a check, and the end of a drain, a moment later.
        var tableLags = reason is ServiceView.NoWeight or ServiceView.OnFallback && view.HealthOf(name).Taking(service.Declared).Any();
        var drained = !tableLags && reason is ServiceView.NoWeight or ServiceView.OnFallback
            ? service.Declared.RealServers.FirstOrDefault(server => server.Drain && view.HealthOf(name).IsUp(service.Declared, server))
            : null;
        var fallback = reason == ServiceView.OnFallback ? service.Row!.Destinations.First(d => d.Fallback).Remote : null;
        (Sentence Message, Sentence Remedy) text = reason switch
        {
            ServiceView.ChecksFail or ServiceView.OnFallback when CutOff(view).Contains((node, name)) =>
                ($"{node} has the clients of {name} but reaches none of its real servers, although another director reaches one.",
                    ProblemRemedies.ReachServers(node)),
            ServiceView.ChecksFail =>
                ($"All real servers of {name} fail their health check, so its clients get no answer.",
                    ProblemRemedies.StartAnyServer),
            ServiceView.OnFallback =>
                ($"No real server of {name} takes connections, so its clients get the fallback {fallback}.",
                    drained is null && ServerHealth.Candidates(service.Declared).Any() ? ProblemRemedies.StartAnyServer
                        : ProblemRemedies.RaiseWeight),
            ServiceView.NoWeight when service.Row!.Refused is not [_, ..] =>
                ($"No real server of {name} accepts new connections.", ProblemRemedies.RaiseWeight),
            _ => ($"{name} is missing from the IPVS table of {node}, or incomplete there.",
                ProblemRemedies.CheckEvents(node)),
        };
        if (tableLags && service.Row!.Refused.Count == 0)
            text.Remedy = ProblemRemedies.AwaitTable(node);
        var dead = new Finding(ProblemCode.ServiceDead, Critical, SubjectKind.Service, name, text.Message, text.Remedy)
        {
            Nodes = [node],
            Data = [("reason", reason), ("fallback", fallback)],
            Action = drained is null ? null
                : new(OperationKind.Undrain, Service: name, RealServer: IpvsCompiler.ServerName(service.Declared, drained)),
            Suspects = service.Checks.Where(c => c.State == CheckState.Down).SelectMany(c => Keys(c.RealServer, ProblemCode.ServerDown))
                .Concat(Keys(node, ProblemCode.ServersUnreachable)).Concat(Keys(name, ProblemCode.TableRefused)),
        };
        return reason == ServiceView.ChecksFail ? dead : NewServices.Excuse(view, service, dead);
    }

    /// <summary>This is a mistake in the topology and no outage, because no client was served before. So it is only a warning.</summary>
    private static IEnumerable<Finding> NotHeld(ClusterTopology topology)
    {
        var holders = IpvsCompiler.Holders(topology);
        var disabled = topology.Groups.Where(group => group.Disabled).Select(group => group.Name).ToHashSet(StringComparer.Ordinal);
        return
            from service in topology.VirtualServices
            where !holders.ContainsKey(service.Name) && !disabled.Contains(service.Group ?? "")
            select new Finding(ProblemCode.ServiceDead, Warning, SubjectKind.Service, service.Name,
                $"No director resource holds {service.Name}, so it is in no IPVS table.", ProblemRemedies.HoldService)
            { Data = [("reason", ServiceView.NotInTable)] };
    }

    private static IEnumerable<Finding> Refusals(ClusterView view) =>
        from alike in view.Reports.SelectMany(r => r.Table.Services.Where(row => row.Refused.Count > 0), (r, row) => (r.Node, Row: row))
            .GroupBy(found => found.Row.Name ?? found.Row.Local, StringComparer.Ordinal)
        let nodes = alike.Select(found => found.Node).ToList()
        select new Finding(ProblemCode.TableRefused, Warning, SubjectKind.Service, alike.Key,
            $"The kernel of {Names(nodes)} refuses a part of {alike.Key}: {alike.First().Row.Refused[0]}",
            ProblemRemedies.FixRefusal)
        { Nodes = nodes };

    private static IEnumerable<Finding> Table(NodeReport report)
    {
        if (report.Table.Drift is [var first, ..])
        {
            yield return new(ProblemCode.TableDrift, Warning, SubjectKind.Node, report.Node,
                $"Another program changed the IPVS table of {report.Node}: {first}",
                ProblemRemedies.EndDrift);
        }

        if (Balancing.IsSimulated(report))
        {
            yield return new(ProblemCode.NotBalanced, Warning, SubjectKind.Node, report.Node,
                $"The IPVS table of {report.Node} is only simulated, so nothing is balanced.", ProblemRemedies.LoadIpvs)
            { Suspects = Keys(report.Node, NodeWarning.NoIpvs) };
        }
    }
}
