using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Remedies;
using ClusterPortal.Shared.Topology;
using static ClusterPortal.Shared.Contracts.ProblemSeverity;
using static ClusterPortal.Shared.Status.Diagnosis.Finding;

namespace ClusterPortal.Shared.Status.Diagnosis;

/// <summary>Groups and VIPs that are served twice, could not fail over, or have failed somewhere.</summary>
internal static class GroupRules
{
    public static IEnumerable<Finding> Of(ClusterView view)
    {
        var deciding = view.Deciding.Select(r => r.Node).ToHashSet(StringComparer.Ordinal);
        var failing = view.Deciding.SelectMany(r => r.Conditions.Where(c => c.State == ConditionState.Failing).Select(c => (r, c)))
            .Where(found => found.c.Kind is not (ConditionReport.RoutingKind or ConditionReport.DeliveryKind))
            .Where(found => found.c.Kind != ConditionReport.ServersKind || found.r.Checks.Count == 0) // else ServiceRules names the servers
            .ToLookup(found => found.c.Group, StringComparer.Ordinal);
        var undelivered = view.Deciding.SelectMany(r => r.Conditions.Where(c => c.Kind == ConditionReport.DeliveryKind), (r, c) => (r, c))
            .ToLookup(found => found.c.Group, StringComparer.Ordinal);
        var impaired = view.Reports.SelectMany(r => r.Resources.Where(resource => resource.Impaired == true), (r, one) => (r.Node, one))
            .ToLookup(found => found.one.Group, StringComparer.Ordinal);
        foreach (var group in view.Groups)
        {
            List<Finding> faults = group.Enabled.Disabled ? []
                :
                [
                    .. Conditions(view, group, failing[group.Name]), .. Failed(view, group, deciding), .. Unfinished(view, group),
                    .. Impaired(view, group, impaired[group.Name]), .. Undelivered(view, group, undelivered[group.Name]),
                ];
            var outage = OutageRules.Of(view, group, faults);
            Finding?[] others = group.IsWanted && !group.Enabled.IsActiveActive()
                && outage is null or { Code: ProblemCode.AddressNowhere }
                ? [Incomplete(group, faults), NoStandby(view, group, faults), Pinned(view, group), Unchecked(view, group)] : [];
            var twice = Handovers.OfOverlap(view, group, Twice(view, group));
            foreach (var finding in faults.Append(twice).Append(outage).Concat(others).OfType<Finding>())
                yield return finding;
        }

        foreach (var finding in RemovedGroupRules.Of(view))
            yield return finding;
    }

    /// <summary>The keys of the problems that would explain why the plan excludes nodes.</summary>
    public static IEnumerable<string> Exclusions(GroupView group) => (group.Plan?.Candidates ?? []).SelectMany(c => c.Reason switch
    {
        "not-member" => Absence(c.Node),
        "standby" => Keys(c.Node, ProblemCode.NodeStandby),
        "maintenance" => Keys(c.Node, ProblemCode.NodeMaintenance),
        "ping-lost" => Keys(c.Node, ProblemCode.PingLost),
        "host" => Keys(c.Node, ProblemCode.RoutingDown),
        _ => [],
    }).Concat((group.Plan?.Candidates ?? []).SelectMany(c => CopyRules.KeysOf(group, c.Node)));

    private static IEnumerable<Finding> Conditions(
        ClusterView view, GroupView group, IEnumerable<(NodeReport Report, ConditionReport Condition)> failing) =>
        from alike in failing.Where(found => !@group.AwaitsElection(found.Report.Node, found.Condition.Name))
            .Where(found => !CopyRules.Explains(view, found.Report, @group, found.Condition.Name))
            .Where(found => !CopyRules.IsRoleOfStoppedCopy(view, found.Report, @group, found.Condition.Name))
            .Where(found => !CopyRules.RepeatsImpairment(found.Report, @group, found.Condition.Name, found.Condition.Detail))
            .GroupBy(found => found.Condition.Name, StringComparer.Ordinal)
        let nodes = alike.Select(f => f.Report.Node).ToList()
        let hasYielded = alike.Any(f => f.Condition.Kind == ConditionReport.ServedKind)
        let reasons = alike.Select(f =>
            (f.Report.Node, CopyRules.WordsOfJoining(view, f.Report, @group, f.Condition) ?? Said(f.Condition.Detail)))
        where !@group.FollowsLeader(alike.Key) || @group.Owners.All(nodes.Contains)
        select new Finding(ProblemCode.ConditionFailed, Warning, SubjectKind.Condition, @group.Name + "/" + alike.Key,
            ByReason(reasons, (some, detail) => hasYielded
                ? (Sentence)$"{@group.Name} was not served on {some}, which is now its last resort: {detail}"
                : detail is null ? (Sentence)$"Condition {alike.Key} of {@group.Name} fails on {some}."
                : $"Condition {alike.Key} of {@group.Name} fails on {some}: {detail}"),
            hasYielded ? ProblemRemedies.CleanUp(@group.Name, Names(nodes))
                : FixCondition(view, @group, alike.Select(f => (f.Report, f.Condition.Name))))
        {
            Action = hasYielded ? new(OperationKind.Cleanup, Group: @group.Name) : null,
            Nodes = nodes,
            Since = alike.Min(f => view.OnPortalClock(f.Report, f.Condition.Since)),
            Data = [("group", @group.Name), ("condition", alike.Key)],
        };

    private static Sentence FixCondition(ClusterView view, GroupView group, IEnumerable<(NodeReport Report, string Name)> failing)
    {
        var lasting = failing.Where(f => !CopyRules.IsJoining(view, f.Report, group, f.Name)).ToList();
        if (lasting.Count == 0)
            return ProblemRemedies.Wait;
        var nodes = Names(lasting.Select(f => f.Report.Node));
        if (lasting.TrueForAll(f => CopyRules.HasFullDisk(f.Report, f.Name)))
            return $"Free some space on that disk of {nodes}. The cluster then tries the copy again.";
        return lasting.TrueForAll(f => LacksCapability(f.Report, f.Name))
            ? ProblemRemedies.GrantCapability(nodes)
            : ProblemRemedies.FixCondition(nodes);
    }

    private static bool LacksCapability(NodeReport report, string condition) =>
        report.Conditions.Any(one => one.Name == condition && KeyedText.Of(one.Detail)?.Key == "host.no-net-admin");

    /// <summary>A node on probation can be used, so its earlier failure is only worth knowing.</summary>
    private static IEnumerable<Finding> Undelivered(
        ClusterView view, GroupView group, IEnumerable<(NodeReport Report, ConditionReport Mark)> marks) =>
        from alike in marks.GroupBy(found => found.Mark.RulesOut).OrderByDescending(some => some.Key).Take(1)
        let nodes = alike.Select(f => f.Report.Node).ToList()
        let canClear = alike.Any(f => f.Mark.IsYield() && !f.Report.Runs(@group.Name))
        select new Finding(ProblemCode.DeliveryFailed, alike.Key ? Warning : Info, SubjectKind.Group, @group.Name,
            ByReason(alike.Select(f => (f.Report.Node, Said(f.Mark.Detail))), (some, detail) => alike.Key
                ? (Sentence)$"Traffic for {@group.Name} cannot reach {some}: {detail}"
                : alike.All(f => f.Mark.Name == ConditionReport.StandbyTest)
                ? (Sentence)$"Traffic for {@group.Name} may not reach {some}: {detail}"
                : $"{@group.Name} does not fail back to {some}, which its traffic did not reach the last time: {detail}"),
            canClear ? ProblemRemedies.CleanUp(@group.Name, Names(nodes)) : FixDelivery(alike.First().Mark, Names(nodes)))
        {
            Action = canClear ? new(OperationKind.Cleanup, Group: @group.Name) : null,
            Nodes = nodes,
            Since = alike.Min(f => view.OnPortalClock(f.Report, f.Mark.Since)),
        };

    private static Sentence FixDelivery(ConditionReport mark, string nodes) =>
        mark.Name == ConditionReport.Announcement ? ProblemRemedies.GrantCapability(nodes) : ProblemRemedies.FixDelivery(nodes);

    private static Sentence? Said(string? detail) => string.IsNullOrEmpty(detail) ? null : Sentence.Reported(detail);

    /// <summary>One sentence for each reason, with the nodes that give it.</summary>
    private static Sentence ByReason(IEnumerable<(string Node, Sentence? Reason)> reasons, Func<string, Sentence?, Sentence> say) => reasons
        .GroupBy(given => given.Reason?.ToString(), StringComparer.Ordinal)
        .Select(alike => say(Names(alike.Select(given => given.Node)), alike.First().Reason))
        .Aggregate((some, next) => some.ToString().EndsWith('.') ? Sentence.Join([some, next]) : $"{some}. {next}");

    /// <summary>A failure is only worth knowing if a restart in place has mended it, or if it was a crash that cost no standby.</summary>
    private static IEnumerable<Finding> Failed(ClusterView view, GroupView group, HashSet<string> deciding)
    {
        var failed = group.Reports.Where(r => deciding.Contains(r.Node) && r.Report.State != GroupState.Blocked)
            .Where(r => r.Report.HasFailed() && !CopyRules.Explains(view, view.ReportOf(r.Node), group, r.Report.FailedResource))
            .Where(r => !CopyRules.EndsWithHold(view.ReportOf(r.Node)!, group, r.Report)).ToList();
        if (failed.Count == 0)
            yield break;
        // A node that still has an error says more than one that has recovered.
        var (node, first) = failed.MaxBy(r => (r.Report.Error is not null, FailedAt(view, r.Node, r.Report)));
        var nodes = failed.ConvertAll(r => r.Node);
        var excludes = failed.Exists(r => r.Report.State == GroupState.Failed || r.Report.Failures > r.Report.FailCount)
            || group.Plan?.Candidates.Any(c => c.Reason is "failed" or "stopped-by-failure") == true;
        var isOver = failed.TrueForAll(r => r.Report.Crashed == true) && LastResorts.AreSpare(view, group, nodes);
        var report = view.ReportOf(node)!;
        var last = LastFailure(node);
        var lacksOnlyLinks = failed.TrueForAll(r => LacksCarrier(r.Report));
        var needsCleanup = !lacksOnlyLinks && failed.Exists(r => !CopyRules.ClearsItself(view.ReportOf(r.Node)!, group, r.Report));
        yield return new(ProblemCode.GroupFailed, excludes && !isOver ? Warning : Info, SubjectKind.Group, group.Name,
            ByReason(failed.Select(r => (r.Node, ErrorOf(r.Node, r.Report))), (some, error) => error is null
                ? (Sentence)$"Group {group.Name} has failed on {some}."
                : $"Group {group.Name} has failed on {some}: {error}"),
            needsCleanup ? ProblemRemedies.CleanUp(group.Name, Names(nodes))
                : lacksOnlyLinks ? ProblemRemedies.RestoreLink(Names(nodes))
                : FixCondition(view, group, failed.Select(r => (view.ReportOf(r.Node)!, r.Report.FailedResource!))))
        {
            Nodes = nodes,
            Since = FailedAt(view, node, first) ?? view.OnPortalClock(report, last?.Since),
            Data = [("resource", first.FailedResource ?? last?.Resource), ("failures", first.Failures is { } n ? Number(n) : null)],
            Action = needsCleanup ? new(OperationKind.Cleanup, Group: group.Name) : null,
        };

        ResourceReport? LastFailure(string on) =>
            view.ReportOf(on)!.ResourceFailures?.Where(f => f.Group == group.Name).MaxBy(f => f.Since);

        Sentence? ErrorOf(string on, GroupReport state) =>
            (state.Error ?? LastFailure(on)?.Detail) is { Length: > 0 } error ? Detail(state, error) : null;
    }

    /// <summary>The agent clears this failure when the carrier is back.</summary>
    private static bool LacksCarrier(GroupReport report) => KeyedText.Of(report.Error)?.Key == "condition.no-carrier";

    /// <summary>The group serves without its last resources or an inserted VIP. The node retries one that has failed.</summary>
    private static IEnumerable<Finding> Unfinished(ClusterView view, GroupView group) =>
        from owner in @group.Reports.OrderBy(r => r.Report.Error is null)
        where @group.IsWanted && owner.Report is { RunsUpTo: not null, State: not GroupState.Blocked }
        let missing = @group.Enabled.Resources.Except(owner.Report.ResourcesInService(@group.Enabled)).FirstOrDefault()?.Name
        where missing is not null
        let error = owner.Report.FailedResource == missing ? owner.Report.Error : null
        select new Finding(ProblemCode.GroupIncomplete, Warning, SubjectKind.Group, @group.Name,
            error is null ? (Sentence)$"Group {@group.Name} runs on {owner.Node} without {missing}, which has not started yet."
                : $"Group {@group.Name} runs on {owner.Node} without {missing}, which does not start: {Detail(owner.Report, error)}",
            error is null ? ProblemRemedies.AwaitAppended : ProblemRemedies.FixAppended)
        {
            Nodes = [owner.Node],
            Since = error is null ? null : FailedAt(view, owner.Node, owner.Report),
            Data =
            [
                ("resource", missing), ("failures", error is null ? null : Number(owner.Report.Failures ?? 1)),
                ("waiting", error is null ? @group.Plan?.WaitingFor ?? WaitReasons.Start : null),
            ],
        };

    private static IEnumerable<Finding> Impaired(
        ClusterView view, GroupView group, IEnumerable<(string Node, ResourceReport Report)> impaired) =>
        from alike in impaired
            .Where(found => !CopyRules.RepeatsImpairment(view.ReportOf(found.Node)!, @group, found.Report.Resource, found.Report.Detail))
            .GroupBy(found => found.Report.Resource, StringComparer.Ordinal)
        let nodes = alike.Select(found => found.Node).ToList()
        let detail = alike.First().Report.Detail
        select new Finding(ProblemCode.ResourceImpaired, Warning, SubjectKind.Group, @group.Name,
            $"Resource {alike.Key} of {@group.Name} runs on {Names(nodes)}, but may not serve: {detail}", ProblemRemedies.RepairResource)
        { Item = alike.Key, Nodes = nodes };

    private static Sentence Detail(GroupReport report, string error) => report is { FailedResource: { } resource, Failures: { } count }
        ? (Sentence)$"{error} (resource {resource}, failures: {count})"
        : $"{error}";

    private static DateTimeOffset? FailedAt(ClusterView view, string node, GroupReport state) =>
        state.FailedAtUptimeMs is { } uptime && view.ReportOf(node) is { } report
            && report.UptimeMs - uptime is >= 0 and var ago && ago <= (report.At - DateTimeOffset.UnixEpoch).TotalMilliseconds
            ? view.OnPortalClock(report, report.At.AddMilliseconds(-ago))
            : null;

    private static Finding? Twice(ClusterView view, GroupView group)
    {
        if (group.Declared.OnEveryMember)
            return null;
        if (group.Addresses.FirstOrDefault(address => view.HoldersOf(address).Skip(1).Any()) is { } shared)
        {
            return new(ProblemCode.AddressTwice, Critical, SubjectKind.Group, group.Name,
                $"{shared} is held by {Names(view.HoldersOf(shared))} (split-brain).", ProblemRemedies.EndSplitBrain)
            { Nodes = [.. view.HoldersOf(shared)], Data = [("address", shared)], Suspects = [ProblemCode.QuorumTwice] };
        }

        return group.Owners.Count > 1 && group.Declared.Resources.Any(resource => resource.Exclusive)
            ? new(ProblemCode.GroupTwice, Critical, SubjectKind.Group, group.Name,
                $"Group {group.Name} runs on {Names(group.Owners)} at once (split-brain).", ProblemRemedies.EndSplitBrain)
            { Nodes = group.Owners, Suspects = [ProblemCode.QuorumTwice, .. group.Owners.SelectMany(Absence)] }
            : null;
    }

    private static Finding? Incomplete(GroupView group, List<Finding> faults)
    {
        List<string> nodes = !group.Declared.OnEveryMember ? [] : [.. group.Reports.Where(r => r.Report.State != GroupState.Started
            && group.Plan?.Candidates.Any(c => c.Node == r.Node && c.Verdict == "chosen") == true).Select(r => r.Node)];
        return nodes.Count == 0 ? null : new(ProblemCode.CloneIncomplete, Warning, SubjectKind.Group, group.Name,
            $"The clone {group.Name} is not running on {Names(nodes)}.", ProblemRemedies.Wait)
        { Nodes = nodes, Suspects = faults.Select(fault => fault.Key) };
    }

    /// <summary>A lost node is a problem of its own, and a node that the topology excludes was never a standby.</summary>
    private static Finding? NoStandby(ClusterView view, GroupView group, List<Finding> faults)
    {
        if (group is not { EligibleNodes: 1, Owners.Count: > 0 }
            || group.Unfit.ToList() is not [_, ..] unfit
            || unfit.Exists(candidate => LastResorts.WouldBeTried(view, group, candidate))
            || unfit.Select(candidate => view.ReportOf(candidate.Node))
                .All(report => CopyRules.WarnsOfCopy(report, group) || CopyRules.HasImpairedCopy(report, group)))
            return null;
        var nodes = unfit.ConvertAll(c => c.Node);
        return new(ProblemCode.NoStandby, Warning, SubjectKind.Group, group.Name,
            $"No other node can take over {group.Name}. Unavailable: {Names(nodes)}.", ProblemRemedies.MakeAvailable(Names(nodes)))
        { Nodes = nodes, Suspects = [.. Exclusions(group), .. CopyRules.StoppedCopies(view, group), .. faults.Select(fault => fault.Key)] };
    }

    private static Finding? Unchecked(ClusterView view, GroupView group)
    {
        if (CheckCoverage.Of(view.Status.Topology, group.Declared) is not { LooksForgotten: true } coverage)
            return null;
        return new(ProblemCode.NodeUnchecked, Warning, SubjectKind.Group, group.Name, coverage.Message,
            ProblemRemedies.CheckEveryCandidate(Some(coverage.Omitted)))
        { Nodes = coverage.Omitted };
    }

    /// <summary>A pin overrides scores and weights, so it is a warning only while its release would move the group.</summary>
    private static Finding? Pinned(ClusterView view, GroupView group)
    {
        if (group.Plan?.Candidates.FirstOrDefault(c => c.Node == group.PinnedTo) is not { } pin)
            return null;
        var takers = group.Plan.Candidates.Where(c => c.Verdict == "possible" && FailsBackTo(c.Node));
        var better = pin.Verdict == "chosen" ? takers.Where(c => Rank(c).CompareTo(Rank(pin)) > 0).MaxBy(Rank) : null;
        return new(ProblemCode.GroupPinned, better is null ? Info : Warning, SubjectKind.Group, group.Name,
            $"A move has pinned {group.Name} to {pin.Node}, so preferences and weights do not move it.",
            ProblemRemedies.Release)
        { Nodes = [pin.Node], Data = [("preferred", better?.Node)], Action = new(OperationKind.Move, Group: group.Name) };

        bool FailsBackTo(string node) => group.Declared.FailbackTo(node, view.Status.Topology.Failback).Mode != FailbackMode.Off;

        (int, int) Rank(CandidateReport c) =>
            (c.Score ?? 0, view.Status.Topology.Nodes.FirstOrDefault(node => node.Name == c.Node)?.Priority ?? 0);
    }
}
