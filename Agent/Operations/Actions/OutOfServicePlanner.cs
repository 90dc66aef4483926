using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>
/// Plans out-of-service: a drain of the node's real servers, and its standby. The action succeeds only if the node can then be switched
/// off. The drain comes first, because a standby stops the node's clones, and a move may break the connections that a director serves
/// itself. If clients lose their service meanwhile, the node returns.
/// </summary>
/// <param name="earlier">From the action's start, if this plans a later part of it.</param>
/// <param name="left">The groups that have left the node since then.</param>
internal sealed class OutOfServicePlanner(ClusterView before, string node, Reserves? earlier, IReadOnlyList<string> left)
{
    private readonly IReadOnlyList<ServiceServer> _servers = ServiceServer.On(before.Status.Topology, node);
    private readonly IReadOnlyList<string> _groups = [.. ActionPlanner.BusyOn(before, node)];

    private Reserves Reserves => field ??= earlier ?? Reserves.Of(before, _servers);

    private ServiceLoss Loss => field ??= new(Reserves, node);

    private IReadOnlyList<string> Moved => [.. _groups.Union(left, StringComparer.Ordinal)];

    private TimeSpan LongestDrain =>
        TimeSpan.FromSeconds(_servers.Select(one => Drains.SecondsFor(one.Service)).DefaultIfEmpty().Max());

    public ActionPlan Plan()
    {
        var first = _servers.Count > 0 && _groups.Count > 0 ? DrainFirst() : Leave();
        return first with { Obstacle = WhyItMustStayOn(before), Reserves = Reserves };
    }

    private ActionPlan DrainFirst() => new(node)
    {
        Why = $"{node} is drained",
        Change = topology => ServiceEdits.DrainNode(topology, node),
        WholeChange = topology => ServiceEdits.TakeOut(topology, node),
        Withdrawal = Withdrawal,
        WaitsFor = now => Loss.Current(now) ?? WaitsForDrain(now),
        Failure = now => Loss.Lasting(now) ?? FailureOfDrain(now),
        Undo = now => Loss.Current(now) is null ? null : ServiceReturn.OfNode(ClusterView.Of(now), node, Moved),
        ThroughWithin = LongestDrain + ActionPlan.UsuallyThroughWithin,
        Afterwards = (now, hasFailed) => hasFailed ? null : new OutOfServicePlanner(ClusterView.Of(now), node, Reserves, left).Leave(),
    };

    private Sentence? FailureOfDrain(ClusterStatus now) =>
        (Loss.Current(now) ?? WaitsForDrain(now)) is null ? LostSuccessor(ClusterView.Of(now)) : null;

    private ActionPlan Leave()
    {
        var relocation = new Relocation(before, Moved) { Leaving = node };
        return new(node)
        {
            Why = $"{node} is out of service",
            Change = topology => ServiceEdits.TakeOut(topology, node),
            Withdrawal = now => Withdrawal(now) ?? EndedStandby(now),
            WaitsFor = WaitsFor,
            Failure = now => relocation.Failure(now) ?? Loss.Lasting(now) ?? (WaitsFor(now) is null ? Refusal(ClusterView.Of(now)) : null),
            Undo = now => IsUnserved(now) ? ServiceReturn.OfNode(ClusterView.Of(now), node, Moved) : null,
            Findings = now => relocation.Findings(now).Append((Sentence)$"{node} can be switched off."),
            Stopped = relocation.Stopped,
            UndoOfStop = now => ServiceReturn.OfNode(ClusterView.Of(now), node, Moved),
            ThroughWithin = LongestDrain + relocation.Within,
            IsUnderWay = relocation.IsUnderWay,
        };

        Sentence? WaitsFor(ClusterStatus now) =>
            Loss.Current(now) ?? WaitsForDrain(now) ?? WaitsForStops(ClusterView.Of(now)) ?? relocation.WaitsFor(now);

        bool IsUnserved(ClusterStatus now) => (Loss.Current(now) ?? relocation.Failure(now) ?? relocation.WaitsFor(now)) is not null;
    }

    private Sentence? WaitsForDrain(ClusterStatus now)
    {
        var view = ClusterView.Of(now);
        return ActionPlanner.Unapplied(now)
            ?? _servers.Select(one => DrainProgress.UntilSeen(view, one) ?? DrainProgress.UntilUnused(view, one))
                .FirstOrDefault(wait => wait is not null);
    }

    /// <summary>A node that is off already runs nothing. One that only its peers hear may run anything.</summary>
    private Sentence? WaitsForStops(ClusterView view)
    {
        if (!view.IsReporting(node))
            return view.IsSeenByPeers(node) ? (Sentence)$"{node} is not reporting" : null;
        var leaving = ActionPlanner.BusyOn(view, node).FirstOrDefault(group => WhyItStays(view, group) is null);
        return leaving is null ? null : (Sentence)$"{leaving} still runs on {node}";
    }

    private Sentence? Refusal(ClusterView view) => WhyItMustStayOn(view) is { } reason
        ? (Sentence)$"{Paragraph.Closed(reason)} Do not switch {node} off. It stays out of service until you return it."
        : null;

    private Sentence? WhyItMustStayOn(ClusterView view) =>
        ActionPlanner.BusyOn(view, node).Select(group => WhyItStays(view, group)).FirstOrDefault(reason => reason is not null)
        ?? NeededVote(view);

    /// <summary>Null: a standby takes the group off the node.</summary>
    private Sentence? WhyItStays(ClusterView view, string group)
    {
        if (view.Group(group)?.Declared.Unmanaged == true)
            return $"{group} is unmanaged, so it still runs on {node}.";
        if (view.ReportOf(node)?.Membership.Maintenance == true)
            return $"{node} is in maintenance, so {group} still runs there.";
        var blocked = view.ReportOf(node)?.Groups.FirstOrDefault(one => one.Group == group && one.State == GroupState.Blocked);
        return blocked is null ? null : Relocation.FailedStop(view, node, blocked);
    }

    private Sentence? NeededVote(ClusterView view)
    {
        var topology = view.Status.Topology;
        if (topology.Quorum is not { Policy: QuorumPolicy.Majority or QuorumPolicy.Witness, NoQuorum: not NoQuorumPolicy.Ignore })
            return null;
        if (view.ReportOf(node)?.Membership is not { Quorate: true, Partition.Count: > 1 } membership)
            return null;
        var members = topology.Nodes.Where(one => membership.Partition.Contains(one.Name, StringComparer.Ordinal)).ToList();
        var remaining = membership.Votes - members.Where(one => one.Name == node).Sum(one => one.Votes);
        var needed = membership.VotesNeeded;
        if (remaining < needed)
            return $"The vote of {node} is needed: the other nodes have {remaining} of the {needed} votes for quorum.";

        // Whoever has taken these out was told that they can be switched off, and may do so at any moment.
        var taken = members.FindAll(one => one is { OutOfService: not null, Votes: > 0 } && one.Name != node);
        var certain = remaining - taken.Sum(one => one.Votes);
        if (certain >= needed || remaining == membership.Votes)
            return null;
        var names = string.Join(", ", taken.Select(one => one.Name));
        return $"The vote of {node} is needed while {names} is out of service: the others have {certain} of the {needed} votes for quorum.";
    }

    /// <summary>A drain takes minutes, in which the node that the plan has named for a group may fail.</summary>
    private Sentence? LostSuccessor(ClusterView view)
    {
        var stranded = ActionPlanner.BusyOn(view, node).FirstOrDefault(group => HasSuccessor(before, group) && !HasSuccessor(view, group));
        return stranded is null ? null
            : (Sentence)$"No other node can take over {stranded} any more. {node} is drained, but keeps its groups. Do not switch it off.";
    }

    private bool HasSuccessor(ClusterView view, string group) =>
        view.Group(group)?.Plan?.Candidates.Any(candidate => candidate.Node != node && candidate.Verdict != "ruled-out") == true;

    private Sentence? Withdrawal(ClusterStatus now)
    {
        if (ServiceEdits.RecordOf(now.Topology, node) is null)
            return $"{node} was returned to service.";
        return ServiceServer.On(now.Topology, node).FirstOrDefault(one => !one.Server.Drain) is { } undrained
            ? Withdrawals.OfDrain(now, undrained.Name)
            : null;
    }

    private Sentence? EndedStandby(ClusterStatus now) =>
        now.Topology.Nodes.Any(one => one.Name == node && !one.Standby) ? (Sentence)$"{node} was brought online again." : null;
}
