using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Sums the problems up in one word. The worst severity gives the grade, and the problem that says most gives the word.</summary>
internal static class VerdictRules
{
    private const string NodeFault = "node-fault";
    private const string StalledServer = "stalled-server";
    private const string PlannedAbsence = OperationKind.OutOfService;

    /// <summary>
    /// Among problems of one severity. What clients feel comes before a lost node, whose verdict says that they are served.
    /// </summary>
    private static readonly string[] Precedence =
    [
        ProblemCode.RevisionUnknown, ProblemCode.WaitingForAgents, ProblemCode.ClusterSilent,
        ProblemCode.AddressTwice, ProblemCode.GroupTwice, ProblemCode.NoQuorum, ProblemCode.AddressNowhere, ProblemCode.ServerLost,
        ProblemCode.NodeLost, PlannedAbsence, NodeFault, ProblemCode.NoCoordinator, ProblemCode.ServiceDead, ProblemCode.GroupBlocked,
        ProblemCode.GroupDown, ProblemCode.QuorumTwice, ProblemCode.NotServed, ProblemCode.NodePartitioned,
        ProblemCode.ConditionFailed, ProblemCode.GroupFailed,
        ProblemCode.GroupIncomplete, ProblemCode.PingLost, StalledServer, ProblemCode.AgentAway, ProblemCode.TableDrift,
        ProblemCode.ServerDown, ProblemCode.AgentTooOld,
        ProblemCode.StrayRoute, ProblemCode.NotAnnounced, ProblemCode.PeeringUnknown, ProblemCode.RoutingDown, ProblemCode.PeeringDown,
        ProblemCode.CloneIncomplete, ProblemCode.PartlyServed, ProblemCode.LinkSilent, ProblemCode.RoutesDiffer,
        ProblemCode.NotAttached, ProblemCode.ProbePortClosed, ProblemCode.AttachUnknown, ProblemCode.DeliveryFailed,
        ProblemCode.TablesDiffer, ProblemCode.NotSynchronous, ProblemCode.LastVote,
        ProblemCode.ResourceImpaired, ProblemCode.TableRefused, ProblemCode.CertificateExpired, ProblemCode.PingGroupDown,
        ProblemCode.ServersUnreachable, ProblemCode.HostUnready, ProblemCode.SyncUnheard,
        ProblemCode.PathDown, ProblemCode.FenceDeviceDown, ProblemCode.NodeObserving, ProblemCode.NodeStandby, ProblemCode.NodeMaintenance,
        ProblemCode.FewerDirectors, ProblemCode.LastCopy,
        ProblemCode.NoStandby, ProblemCode.GroupPinned, ProblemCode.RevisionBehind, ProblemCode.NoAgent, ProblemCode.PreviousQuorumRule,
        ProblemCode.NodeUnchecked, CertificateRules.Ending, ProblemCode.NotBalanced,
        ProblemCode.CannotTakeOver, ProblemCode.FilesDiffer, ProblemCode.Observing, ServedRules.NoPing,
        ProblemCode.ManualFailover, NodeWarning.AlertUndelivered,
    ];

    public static Verdict Of(ClusterView view)
    {
        var worst = Worst(view);
        var leading = worst ?? view.Problems.FirstOrDefault(problem => problem.Code == ProblemCode.Observing);
        var (word, details) = leading is null ? Healthy(view) : Word(view, leading);
        var data = details.ToDictionary(d => d.Name, d => d.Value, StringComparer.Ordinal);
        if (view.Reports.Count > 0 && QuorumChange.Pending(view, view.Status.Topology) is { } change)
        {
            data["previousRule"] = change.RisksSplitBrain ? "any-vote" : "majority";
            (data["waitingFor"], data["needed"], data["total"]) = (Names(change.WaitingFor), Number(change.Needed), Number(change.Total));
        }

        // With a simulated table no verdict may say that clients are served.
        if (view.Reports.Any(Balancing.IsSimulated))
        {
            data["ipvs"] = "simulated: nothing is balanced";
            if (word is "on-standby" or "node-lost")
                data["reason"] = "not-balanced";
        }

        if (word is "healthy" or "on-standby" or "node-lost" && data.GetValueOrDefault("reason") != "not-balanced")
            AddEvidence(view, data);
        if (word is ProblemCode.NoQuorum or "split" && view.Reports.Any(r => !r.Membership.Quorate && r.Addresses.Any(IsAnycast)))
            data["reason"] = "active-active";
        if (word == VerdictWord.WaitingForAgents && view.Reports.Count > 0)
            data["reason"] = Installation.Reason;
        Holds.AddTo(data, view);
        new LastVotes(view).AddTo(data);
        if (word == ProblemCode.NoQuorum && data.ContainsKey("held") && !data.ContainsKey("reason"))
            data["variant"] = "held";
        var grade = worst is null ? "good"
            : word is "blind" or "waiting-for-agents" ? "unknown"
            : worst.Severity == ProblemSeverity.Critical ? "bad" : "warn";
        return new(grade, word, data);
    }

    public static ClusterProblem? Worst(ClusterView view) =>
        view.Problems.Where(p => p.Severity > ProblemSeverity.Info).MinBy(p => (-(int)p.Severity, Rank(view, p)));

    public static Dictionary<string, string> Evidence(ClusterView view)
    {
        var data = new Dictionary<string, string>(StringComparer.Ordinal);
        AddEvidence(view, data);
        return data;
    }

    /// <summary>The absence of a known fault does not show that clients are served. Only an observer's answer does.</summary>
    private static void AddEvidence(ClusterView view, Dictionary<string, string> data)
    {
        var all = view.ServedAsShown;
        var open = all.Where(one => one.State != ServedState.Served || one.LossyFor.Count > 0)
            .Select(one => one.Service ?? one.Address!).ToList();
        if (open.Count > 0)
        {
            (data["clients"], data["unverified"]) = ("unverified", Some(open));
        }
        else if (all.Count > 0)
        {
            // A group's check goes to only one of its VIPs. The weakest group or service limits what can be said of the cluster.
            var subjects = all.GroupBy(one => (one.Group, one.Service)).ToList();
            var weakest = subjects.Min(alike => alike.Max(one => one.Evidence));
            (data["clients"], data["observers"]) = ("served", Some(all.SelectMany(s => s.AnsweredFor).Distinct(StringComparer.Ordinal)));
            if (weakest is { } shown and not ServedEvidence.Check)
            {
                data["evidence"] = shown == ServedEvidence.HealthPath ? "health-path" : shown.ToString().ToLowerInvariant();
                var weak = subjects.FindAll(alike => alike.Max(one => one.Evidence) == shown);
                if (weak.Count < subjects.Count)
                    data["evidenceOf"] = Some(weak.SelectMany(alike => alike).Select(one => one.Service ?? one.Address!));
            }
            else if (view.Groups.Where(g => g.IsWanted).SelectMany(g => ClientCheck.Of(view.Status.Topology, g.Enabled)).Any(IsRare))
            {
                data["evidence"] = "rare-check";
            }
        }
    }

    /// <summary>Its answer may be too old to say what clients get now.</summary>
    public static bool IsRare(ClientCheck one) =>
        one.Check.Type is CheckType.Negotiate or CheckType.Command && one.Interval.TotalMilliseconds > DefaultClientChecks.IntervalMs;

    private static bool IsAnycast(AddressReport vip) => vip is { Anycast: true, Set: true };

    private static int Rank(ClusterView view, ClusterProblem problem) => Array.IndexOf(Precedence, problem switch
    {
        { Code: NodeWarning.AlertUndelivered } => problem.Code,
        _ when problem.Data.ContainsKey("warning") => NodeFault,
        { Code: ProblemCode.PartlyServed } when problem.Data.GetValueOrDefault("reason") == ServedRules.NoPing => ServedRules.NoPing,
        { Code: ProblemCode.CertificateExpired } when problem.Data.ContainsKey("reason") => CertificateRules.Ending,
        { Code: ProblemCode.PartlyServed } when problem.Data.ContainsKey("servers") => StalledServer,
        { Code: ProblemCode.GroupDown } when IsServedByUnheardPeer(view, problem) => ProblemCode.NotBalanced,
        { Code: ProblemCode.GroupDown or ProblemCode.GroupBlocked } when Unanswered(view, problem) is not null =>
            ProblemCode.AddressNowhere,
        { Code: ProblemCode.ConditionFailed } when problem.Nodes.Any(view.Group(problem.Data["group"])!.Owners.Contains) =>
            ProblemCode.ServerLost,
        _ when ProblemWords.IsPlannedAbsence(problem) =>
            view.Problems.Any(IsFeltByClients) ? ProblemCode.NotBalanced : PlannedAbsence,
        { Code: ProblemCode.NodeLost, Causes.Count: > 0 } => ProblemCode.NotBalanced, // its cause says more
        { Code: ProblemCode.NotServed } when ServedView.IsExplained(view, problem) => ProblemCode.NotBalanced,
        _ => problem.Code,
    });

    private static bool IsFeltByClients(ClusterProblem problem) => problem.Code == ProblemCode.PartlyServed;

    private static bool IsServedByUnheardPeer(ClusterView view, ClusterProblem down) =>
        ClientOutcome.MayBeServedByUnheardPeer(view, down, view.Served.OfGroup(down.Subject));

    private static string? Unanswered(ClusterView view, ClusterProblem problem) => view.Group(problem.Subject) is { IsWanted: true } group
        ? group.Addresses.FirstOrDefault(address => !view.HoldersOf(address).Any())
        : null;

    private static (string Word, (string Name, string Value)[] Data) Word(ClusterView view, ClusterProblem problem)
    {
        var (subject, data, status) = (problem.Subject, problem.Data, view.Status);
        var alike = view.Problems.Where(p => p.Code == problem.Code && p.Severity == problem.Severity).Select(p => p.Subject);
        var nodes = ("nodes", Names(problem.SubjectKind == SubjectKind.Node ? alike : problem.Nodes));
        return problem.Code switch
        {
            NodeWarning.CannotCommit =>
                Degraded(NodeFault, ("nodes", subject), ("fault", problem.Code), ("warning", data["warning"]), ("variant", problem.Code)),
            _ when data.TryGetValue("warning", out var warning) =>
                Degraded(NodeFault, ("nodes", subject), ("fault", problem.Code), ("warning", warning)),
            NodeWarning.AlertUndelivered => Degraded(problem.Code, ("what", problem.Item ?? "")),
            ProblemCode.RevisionUnknown => Degraded(problem.Code, nodes, ("what", data["revision"])),
            ProblemCode.ClusterSilent when status.Nodes.Any(n => n.Report is not null) => (VerdictWord.Blind, []),
            ProblemCode.ClusterSilent or ProblemCode.WaitingForAgents => (ProblemCode.WaitingForAgents,
                [("enrolled", Number(status.Nodes.Count(n => n.Enrolled))), ("total", Number(status.Nodes.Count))]),
            ProblemCode.Observing => (problem.Code, [nodes, .. WatchedOwners(view)]),
            ProblemCode.AgentAway when view.IsObserved => Degraded(problem.Code, nodes, ("variant", "observer-away")),
            ProblemCode.CannotTakeOver when view.Problems.Any(p => p.Code == problem.Code && p.Data.ContainsKey("reason")) =>
                Degraded(problem.Code, nodes, ("variant", WatchRules.UnknownState)),
            ProblemCode.NoAgent or ProblemCode.TableDrift => (problem.Code, [nodes]),
            ProblemCode.GroupDown when Handovers.IsPassing(problem) => Degraded("moving", ("what", subject)),
            ProblemCode.AddressTwice => (problem.Code, [("address", data["address"]), nodes]),
            ProblemCode.NoQuorum => (problem.Code, [.. data.Select(d => (d.Key, d.Value))]),
            ProblemCode.AddressNowhere or ProblemCode.GroupDown or ProblemCode.GroupBlocked
                when Unanswered(view, problem) is { } address =>
                (ProblemCode.AddressNowhere, [("address", address), ("group", subject)]),
            ProblemCode.GroupBlocked when data["waiting"] == WaitReasons.Cleanup => Degraded("group-failed", ("what", subject), nodes),
            ProblemCode.GroupDown or ProblemCode.GroupBlocked => Degraded("group-nowhere", ("what", subject)),
            ProblemCode.ServiceDead => (problem.Code, [.. DeadServices(problem, [.. alike])]),
            ProblemCode.NodePartitioned => (VerdictWord.Split, [nodes]),
            ProblemCode.NotServed when data.TryGetValue("reason", out var why) =>
                (problem.Code, [("what", why == "stalls" ? subject : data["address"]), ("nodes", data["observers"]), ("reason", why)]),
            ProblemCode.PartlyServed when data.TryGetValue("servers", out var servers) =>
                Degraded("stalls", ("what", subject), nodes, ("servers", servers), ("variant", StalledServer)),
            ProblemCode.PartlyServed when data.TryGetValue("reason", out var why) => Degraded(why, ("what", subject), nodes),
            ProblemCode.NotServed =>
                (problem.Code, [("what", data.GetValueOrDefault("service") ?? data["address"]), ("nodes", data["observers"])]),
            ProblemCode.NodeLost => (problem.Code, [.. AbsentNodes(view, problem), .. Votes(view)]),
            ProblemCode.ServerLost => Degraded(problem.Code, ("what", Some(alike))),
            ProblemCode.ServerDown => ServersDown(view, problem),
            ProblemCode.ConditionFailed when problem.Nodes.Any(node => view.ReportOf(node)!.Conditions.Any(one =>
                (one.Group, one.Name, one.Kind) == (data["group"], data["condition"], ConditionReport.ServedKind))) =>
                Degraded("condition", ("what", data["condition"]), ("group", data["group"]), nodes, ("variant", "yielded")),
            ProblemCode.ConditionFailed => Degraded("condition", ("what", data["condition"]), ("group", data["group"]), nodes),
            ProblemCode.CertificateExpired when data.TryGetValue("reason", out var ending) =>
                Degraded(problem.Code, ("what", data["host"]), nodes, ("date", data["ends"]), ("variant", ending)),
            ProblemCode.CertificateExpired => Degraded(problem.Code, ("what", data["host"]), nodes),
            ProblemCode.RevisionBehind => Degraded("behind", nodes, ("what", Number(status.Cluster.Revision))),
            ProblemCode.NodeStandby or ProblemCode.GroupPinned when Displaced(view, problem) is { } displaced =>
                (VerdictWord.OnStandby, [.. displaced, .. SeveralPins(view, problem)]),
            ProblemCode.NoStandby or ProblemCode.FewerDirectors when AreOutOfService(status, problem.Nodes) =>
                Degraded(problem.Code, ("what", subject), nodes, ("variant", "planned-" + problem.Code)),
            ProblemCode.NotBalanced => (problem.Code, Healthy(view).Data),
            _ when problem.SubjectKind is SubjectKind.Node or SubjectKind.Cluster => Degraded(problem.Code, nodes),
            _ => Degraded(problem.Code, ("what", subject), nodes),
        };
    }

    private static (string, string)[] WatchedOwners(ClusterView view)
    {
        var held = view.Groups.SelectMany(group => group.Addresses).Where(vip => view.HoldersOf(vip).Any()).ToList();
        if (held.Count == 0)
            return [];
        var owners = held.SelectMany(view.HoldersOf).Distinct(StringComparer.Ordinal).ToList();
        (string, string)[] all = [("address", Some(held)), ("node", Names(owners))];
        if (held.Count == 1 && owners.Count == 1)
            return [("variant", "watched"), .. all];
        return [("variant", "watched-several"), ("places", Some(held.Select(vip => $"{vip} ({Names(view.HoldersOf(vip))})"))), .. all];
    }

    private static bool AreOutOfService(ClusterStatus status, IReadOnlyList<string> nodes) =>
        nodes.Count > 0 && nodes.All(node => StandbyCause.Of(status, node) == StandbyCause.OutOfService);

    private static IEnumerable<(string, string)> DeadServices(ClusterProblem worst, List<string> all)
    {
        yield return ("service", worst.Subject);
        if (worst.Data["reason"] != ServiceView.ChecksFail)
            yield return ("reason", worst.Data["reason"]);
        if (all.Count == 1)
            yield break;
        yield return ("variant", "several");
        yield return ("services", Some(all));
    }

    /// <summary>One sentence names either the lost nodes or those that are off as planned.</summary>
    private static IEnumerable<(string, string)> AbsentNodes(ClusterView view, ClusterProblem worst)
    {
        var isPlanned = ProblemWords.IsPlannedAbsence(worst);
        var alike = view.Problems.Where(p => p.Code == worst.Code && p.Severity == worst.Severity);
        yield return ("nodes", Names(alike.Where(p => ProblemWords.IsPlannedAbsence(p) == isPlanned).Select(p => p.Subject)));
        if (isPlanned)
            yield return ("variant", PlannedAbsence);
    }

    /// <summary>A simulated table has a sentence of its own, which a variant would hide.</summary>
    private static (string, string)[] SeveralPins(ClusterView view, ClusterProblem worst)
    {
        if (worst.Code != ProblemCode.GroupPinned || view.Reports.Any(Balancing.IsSimulated))
            return [];
        var pins = view.Problems.Where(p => p.Code == worst.Code && p.Severity == worst.Severity);
        var vips = pins.SelectMany(pin => view.Group(pin.Subject)!.Addresses).ToList();
        if (vips.Count < 2)
            return [];
        return [("variant", "several-pins"), ("addresses", Some(vips)), ("nodes", Names(vips.SelectMany(view.HoldersOf)))];
    }

    /// <summary>A server that fails the self-test passes its health check, so one sentence cannot name both kinds.</summary>
    private static (string, (string, string)[]) ServersDown(ClusterView view, ClusterProblem worst)
    {
        var reason = worst.Data.GetValueOrDefault("reason");
        var alike = view.Problems.Where(p => p.Code == worst.Code && p.Severity == worst.Severity);
        var servers = ("what", Some(alike.Where(p => p.Data.GetValueOrDefault("reason") == reason)
            .Select(p => p.Data.GetValueOrDefault("machine", p.Subject))));
        return reason == OperationKind.SelfTest
            ? Degraded(worst.Code, servers, ("variant", "server-fails-self-test"))
            : Degraded(worst.Code, servers);
    }

    /// <summary>A VIP that an operator keeps off its preferred node.</summary>
    private static (string, string)[]? Displaced(ClusterView view, ClusterProblem problem)
    {
        var isPin = problem.Code == ProblemCode.GroupPinned;
        var preferred = isPin ? problem.Data["preferred"] : problem.Subject;
        var address = view.Groups
            .Where(g => !g.Declared.OnEveryMember)
            .Where(g => g.IsWanted && (isPin ? g.Name : ClusterJudge.Preferred(view.Status.Topology, g.Declared)) == problem.Subject)
            .SelectMany(g => g.Addresses).FirstOrDefault(a => view.HoldersOf(a).Any(node => node != preferred));
        return address is null ? null
            : [("address", address), ("node", view.HoldersOf(address).First(node => node != preferred)), ("preferred", preferred),
                ("reason", isPin ? "move" : "standby"), .. Votes(view)];
    }

    private static (string Word, (string Name, string Value)[] Data) Healthy(ClusterView view)
    {
        var addresses = view.Groups.SelectMany(group => group.Addresses.Where(vip => group.IsWanted || view.HoldersOf(vip).Any())).ToList();
        if (view.PendingAddresses.Count > 0)
            addresses = [.. view.Reports.SelectMany(report => report.HeldAddresses())];
        return addresses.Count == 0
            ? (VerdictWord.HealthyBare, Votes(view))
            : (VerdictWord.Healthy,
                [("address", Names(addresses)), ("node", Names(addresses.SelectMany(view.HoldersOf))), .. Votes(view)]);
    }

    private static (string, (string, string)[]) Degraded(string reason, params (string, string)[] data) =>
        (VerdictWord.Degraded, [("reason", reason), .. data]);

    private static (string, string)[] Votes(ClusterView view) =>
        [("votes", Number(view.Quorum!.Votes)), ("total", Number(view.Quorum.VotesTotal)), ("needed", Number(view.Quorum.VotesNeeded))];
}
