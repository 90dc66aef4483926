using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Nodes that are missing from the cluster or take no groups, and the paths between them.</summary>
internal static class NodeRules
{
    public static IEnumerable<Finding> Of(ClusterView view)
    {
        var partition = Partition(view);
        var nodes = view.Status.Nodes.Where(node => !PortalRules.HasNoAgent(node)).Select(node => node.Name).ToList();
        var excluded = view.Groups.Where(group => group.IsWanted).SelectMany(group => group.Plan?.Candidates ?? [])
            .Where(c => c.IsUnfit() || c.Reason == "maintenance").Select(c => (c.Node, c.Reason)).ToHashSet();
        return
        [
            .. nodes.SelectMany(node => Absent(view, node, partition) is { } absent ? [absent] : Unavailable(view, node, excluded)),
            .. Paths(view),
            .. FenceRules.Of(view),
            .. PingGroups(view, excluded),
            .. view.Reports.SelectMany(Host),
        ];
    }

    /// <summary>The members; without quorum, the partition that is closest to it.</summary>
    public static IReadOnlySet<string> Partition(ClusterView view) =>
        view.HasQuorum ? view.Members : (view.Quorum?.Partition ?? []).ToHashSet(StringComparer.Ordinal);

    private static Finding? Absent(ClusterView view, string node, IReadOnlySet<string> partition)
    {
        var report = view.ReportOf(node);
        if (report is null || Coordination.HasWithdrawn(report))
        {
            if (report is null && partition.Contains(node) && !view.IsUnresponsive(node))
                return null;
            return HasLeft(view, node) ? Offline(view, node) : Lost(view, node);
        }

        if (report.IsObserving())
        {
            return partition.Contains(node) ? null : new(ProblemCode.NodeObserving, Warning, SubjectKind.Node, node,
                $"The agent on {node} only observes, so the node is not a member of the cluster.",
                ProblemRemedies.EndObserving(node));
        }

        var others = Some(partition.Where(other => other != node));
        var lack = report.Conditions.FirstOrDefault(c => c is { Kind: ConditionReport.HostKind, State: ConditionState.Failing });

        // A node that has given everything up costs no more than a lost one. To a member with quorum it is lost in any case.
        var isHarmless = (view.HasQuorum && report.Groups.All(group => group.State.IsIdle()))
            || (view.Status.SeenFrom is { } asker && view.ReportOf(asker) is { Membership.Quorate: true });
        var severity = isHarmless ? Warning : Critical;
        return (view.HasQuorum ? report.Membership.Quorate : partition.Contains(node)) ? null
            : new(ProblemCode.NodePartitioned, severity, SubjectKind.Node, node,
                lack is null ? (Sentence)$"{node} is up, but is partitioned from {others} and has no quorum."
                    : $"{node} is up, but is partitioned from {others} and has no quorum. It reports: {lack.Detail}",
                ProblemRemedies.RestoreHeartbeats)
            { Since = LastHeartbeat(view, node), Suspects = Keys(node, NodeWarning.Drill, NodeWarning.NoKeys, NodeWarning.LeftOver) };
    }

    /// <summary>The node was taken out of service, and its last report shows that it had stopped every group.</summary>
    private static bool HasLeft(ClusterView view, string node) =>
        view.Status.Topology.Nodes.Any(one => one.Name == node && one is { OutOfService: not null, Standby: true })
        && view.Status.Nodes.Any(one => one.Name == node && one.Report?.Groups.All(group => group.State == GroupState.Stopped) == true)
        && !SignsOfLife(view, node).Any();

    /// <summary>Planned work keeps the code and severity of a loss, because the node's vote is missing all the same.</summary>
    private static Finding Offline(ClusterView view, string node) => Silent(view, node) with
    {
        Message = $"{node} is out of service and offline.",
        Remedy = ProblemRemedies.ReturnToService(node),
        Data = [("reason", OperationKind.OutOfService)],
    };

    private static Finding Lost(ClusterView view, string node) => SignsOfLife(view, node).ToList() is [_, ..] signs
        ? Silent(view, node) with
        {
            Message = $"{node} is alive, but is not a member of the cluster.",
            Suspects = signs,
            EndsWithCause = true,
        }
        : Unheard(view, node);

    private static IEnumerable<string> SignsOfLife(ClusterView view, string node) =>
        from report in view.Reports
        from code in (string[])[NodeWarning.OtherCluster, NodeWarning.PeerUnheard]
        where WarningDescriptors.Names(report.Warnings, code, node)
        select ClusterProblem.KeyOf(code, report.Node, node);

    private static Finding Unheard(ClusterView view, string node) => !view.IsReporting(node) && MachineAnswers(view, node)
        ? Silent(view, node) with
        {
            Message = $"{node} is lost: its machine answers health checks, but its agent sends no heartbeats.",
            Remedy = ProblemRemedies.ReviveAgent(node),
        }
        : Silent(view, node);

    /// <summary>A real server on it has passed a check since its death. An open connection to the portal proves nothing.</summary>
    private static bool MachineAnswers(ClusterView view, string node)
    {
        var (topology, hosts) = (view.Status.Topology, new ServerNodes(view.Status.Topology));
        var servers = topology.VirtualServices.SelectMany(service => service.RealServers
                .Where(server => hosts.Of(server) == node && (server.Check ?? service.Check).Type != CheckType.On)
                .Select(server => (service.Name, IpvsCompiler.ServerName(service, server))))
            .ToHashSet();
        return view.Deciding.Any(report => report.Peers.FirstOrDefault(peer => peer.Node == node) is { Up: false, LastHeardMs: { } silence }
            && report.Checks.Any(check => check.State == CheckState.Up && servers.Contains((check.Service, check.RealServer))
                && (report.At - check.At)?.TotalMilliseconds < silence - topology.Timing.DeadtimeMs));
    }

    private static Finding Silent(ClusterView view, string node) =>
        new(ProblemCode.NodeLost, Warning, SubjectKind.Node, node,
            view.IsUnresponsive(node) ? (Sentence)$"{node} is lost: it sends neither heartbeats nor reports."
                : $"{node} is lost: it is not a member of the cluster.",
            view.Status.Nodes.Any(n => n.Name == node && n.Enrolled) ? ProblemRemedies.CheckNode(node) : ProblemRemedies.EnrolAgain(node))
        { Since = LastHeartbeat(view, node), Suspects = Keys(node, NodeWarning.StateUnwritable) };

    private static DateTimeOffset? LastHeartbeat(ClusterView view, string node) => view.Deciding.Max(report =>
        report.Peers.FirstOrDefault(peer => peer.Node == node) is { Up: false, LastHeardMs: { } silence }
        && silence < (report.At - DateTimeOffset.MinValue).TotalMilliseconds
            ? view.OnPortalClock(report, report.At.AddMilliseconds(-silence))
            : null);

    /// <param name="excluded">Why the plan keeps a group off a node. A node that could run nothing anyway is not missed.</param>
    private static IEnumerable<Finding> Unavailable(ClusterView view, string node, HashSet<(string Node, string Reason)> excluded)
    {
        var membership = view.ReportOf(node)?.Membership;
        var isDeclared = view.Status.Topology.Nodes.Any(n => n.Name == node && n.Standby);
        var cause = StandbyCause.Of(view.Status, node);
        if (cause == StandbyCause.OutOfService)
        {
            yield return new(ProblemCode.NodeStandby, Info, SubjectKind.Node, node,
                $"{node} is out of service.", ProblemRemedies.ReturnToService(node))
            { Action = new(OperationKind.InService, Node: node) };
        }
        else if (isDeclared || membership?.Standby == true || excluded.Contains((node, "standby")))
        {
            yield return new(ProblemCode.NodeStandby, !isDeclared && excluded.Contains((node, "standby")) ? Warning : Info,
                SubjectKind.Node, node, $"{node} is in standby and runs no groups.", StandbyCause.Remedy(cause, node))
            { Action = cause is not null ? null : new(OperationKind.Online, Node: node) };
        }

        if (membership?.Maintenance ?? excluded.Contains((node, "maintenance")))
        {
            var delaysStop = view.Groups.Any(group => group.Enabled.Disabled && group.Owners.Contains(node, StringComparer.Ordinal));
            yield return new(ProblemCode.NodeMaintenance, delaysStop || excluded.Contains((node, "maintenance")) ? Warning : Info,
                SubjectKind.Node, node, $"{node} is in maintenance, so nothing fails over to or from it.",
                ProblemRemedies.EndMaintenance(node))
            { Action = new(OperationKind.EndMaintenance, Node: node) };
        }

        if (excluded.Contains((node, "ping-lost")))
        {
            yield return new(ProblemCode.PingLost, Warning, SubjectKind.Node, node,
                $"{node} reaches fewer ping groups than another node, so it takes no groups.",
                ProblemRemedies.RestorePing(node));
        }
    }

    /// <summary>Only between live peers: every path to a dead node is down, also while its lease is waited out.</summary>
    private static IEnumerable<Finding> Paths(ClusterView view) =>
        from down in view.Reports.SelectMany(report => report.Peers
                .Where(peer => peer.Up && !(peer.LastHeardMs >= view.Status.Topology.Timing.DeadtimeMs))
                .SelectMany(peer => peer.Paths.Where(path => path.State is PathState.Down or PathState.ReceiveOnly
                    || (path.State == PathState.Unknown && Joins(view, path.Path, report.Node, peer.Node))))
                .Select(path => (path.Path, report.Node)))
            .GroupBy(found => found.Path, found => found.Node, StringComparer.Ordinal)
        where view.Status.Topology.Paths.Any(declared => declared.Name == down.Key)
        select new Finding(ProblemCode.PathDown, Warning, SubjectKind.Path, down.Key,
            $"The heartbeat path {down.Key} is down for {Names(down)}.",
            ProblemRemedies.CheckPath)
        {
            Nodes = [.. down.Distinct(StringComparer.Ordinal)],
            Suspects = view.Reports.Select(report => ClusterProblem.KeyOf(NodeWarning.PathUnusable, report.Node, down.Key))
                .Concat(LostLinks(view, down.Key)),
        };

    /// <summary>A group's failure for a lost link stands for that link, if its node reaches no peer on this path.</summary>
    private static IEnumerable<string> LostLinks(ClusterView view, string path) =>
        from report in view.Reports
        where report.Peers.SelectMany(peer => peer.Paths).All(one => one.Path != path || one.State != PathState.Up)
        from failed in report.Groups
        where KeyedText.Of(failed.Error)?.Key is "condition.no-carrier" or "condition.dead-port"
        select ClusterProblem.KeyOf(ProblemCode.GroupFailed, failed.Group);

    /// <summary>
    /// The path should work between them, although nothing has ever arrived. Only between directors: topologies of earlier releases
    /// could not say that a voter is not on a cross-over link. Which two of several nodes a serial line joins is not declared.
    /// </summary>
    private static bool Joins(ClusterView view, string name, params string[] pair)
    {
        var topology = view.Status.Topology;
        if (topology.Paths.FirstOrDefault(declared => declared.Name == name) is not { } path)
            return false;
        var users = topology.Nodes.Where(node => LocalInterfaces.Uses(node, path) && topology.MayDirect(node.Name)
            && (path.Kind != PathKind.Unicast || node.Addresses.Any(address => address.Path == name))).ToList();
        return (path.Kind != PathKind.Serial || users.Count == 2) && Array.TrueForAll(pair, node =>
            users.Exists(user => user.Name == node) && view.ReportOf(node)?.RevisionNumber == view.Status.Cluster.Revision);
    }

    /// <summary>A loss that moves nothing, because no node is better off.</summary>
    private static IEnumerable<Finding> PingGroups(ClusterView view, HashSet<(string Node, string Reason)> excluded) =>
        from silent in view.Deciding.Where(r => !excluded.Contains((r.Node, "ping-lost")))
            .SelectMany(r => r.Pings.Where(ping => !ping.Reachable), (r, ping) => (r.Node, ping.Group))
            .GroupBy(found => found.Group, found => found.Node, StringComparer.Ordinal)
        where view.Status.Topology.PingGroups.Any(declared => declared.Name == silent.Key)
        select new Finding(ProblemCode.PingGroupDown, Warning, SubjectKind.Cluster, "",
            $"The ping group {silent.Key} does not answer {Names(silent)}.", ProblemRemedies.CheckPingGroup)
        { Item = silent.Key, Nodes = [.. silent] };

    /// <summary>
    /// A missing ip_vs is a warning of the node. A rival daemon may be a container's or serve other addresses; what it does to this
    /// cluster shows as duplicate-address or table-drift.
    /// </summary>
    private static IEnumerable<Finding> Host(NodeReport report) =>
        from check in report.Preflight
        where check is { Grade: "bad", Check: not (PreflightCheck.Modules or PreflightCheck.Daemons) }
        select new Finding(ProblemCode.HostUnready, Warning, SubjectKind.Node, report.Node,
            $"A check of the host {report.Node} has failed: {check.Detail}", ProblemRemedies.PrepareHost)
        { Item = check.Check };
}
