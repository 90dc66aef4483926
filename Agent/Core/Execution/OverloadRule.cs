using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Execution;

/// <summary>A declared condition's result on this node.</summary>
/// <param name="IsUnanswered">It asks a server on this node, which has neither refused it nor answered.</param>
/// <param name="PassingWeight">What it would add to the node's score if it passed.</param>
public sealed record CheckResult(ConditionReport Report, bool IsUnanswered = false, int PassingWeight = 0);

/// <summary>
/// The check of an overloaded service waits in the same queue as its clients. They follow the VIP, so every move only resets them. The
/// first node therefore merely becomes the last resort, and a node that fails alike soon after it has got the group keeps it. Both hold
/// only while connected clients are answered, so a service that hangs still fails over. For one thread.
/// </summary>
public sealed class OverloadRule
{
    /// <summary>Clients need some seconds to reconnect, and the check some more to fail.</summary>
    private static readonly TimeSpan FollowsWithin = TimeSpan.FromSeconds(30);

    /// <summary>A check passes as soon as the queue is short, which says nothing about the next rush.</summary>
    private static readonly TimeSpan CoolDown = TimeSpan.FromMinutes(1);

    /// <summary>An overloaded service may answer nobody in one sample of its clients.</summary>
    private static readonly TimeSpan Lull = TimeSpan.FromSeconds(3);

    private Instant _ownedSince = Instant.Never;
    private Instant _answeredAt = Instant.Past;
    private Instant _overloadedAt = Instant.Past;
    private bool _hasFollowed;

    /// <summary>Takes the results of one group, at least once a second.</summary>
    /// <returns>The reports for the status, and a mark that counts only for placement.</returns>
    public (IReadOnlyList<ConditionReport> Reports, ConditionReport? Mark) Judge(
        string group, IReadOnlyList<CheckResult> results, bool isOwner, bool answersClients, Instant now)
    {
        _ownedSince = isOwner ? Instant.Min(_ownedSince, now) : Instant.Never;
        _hasFollowed &= isOwner && now < _overloadedAt + CoolDown;
        if (answersClients)
            _answeredAt = now;
        var failing = results.Where(result => result.Report.State == ConditionState.Failing).ToList();
        var isAnswering = answersClients || (now < _overloadedAt + Lull && now < _answeredAt + Lull);
        var isOverloaded = isOwner && isAnswering && failing.Count > 0 && failing.TrueForAll(result => result.IsUnanswered);
        if (!isOverloaded)
            return ([.. results.Select(result => result.Report)], MarkAfterOverload(group, isWell: failing.Count == 0, now));

        _hasFollowed |= now < _ownedSince + FollowsWithin;
        _overloadedAt = now;
        List<ConditionReport> reports = [.. results.Select(result => failing.Contains(result) ? Excused(result) : result.Report)];
        if (_hasFollowed)
            return (reports, Mark(group, ConditionState.Pending));
        var wouldLeave = failing.Exists(result => result.Report.RulesOut);
        return (reports, Mark(group, ConditionState.Settling) with { RulesOut = wouldLeave });
    }

    /// <summary>An owner that is pending keeps its group from a failback. A node that is settling gets none.</summary>
    private static ConditionReport Mark(string group, ConditionState state) =>
        new() { Group = group, Name = ConditionReport.ServedKind, Kind = ConditionReport.ServedKind, State = state };

    private ConditionReport? MarkAfterOverload(string group, bool isWell, Instant now)
    {
        if (_hasFollowed && isWell)
            return Mark(group, ConditionState.Pending);
        return now < _overloadedAt + CoolDown ? Mark(group, ConditionState.Settling) : null;
    }

    private ConditionReport Excused(CheckResult result)
    {
        var report = result.Report with { RulesOut = false };
        var detail = Sentence.Reported(report.Detail);
        Sentence seems = $"{detail}. The service seems overloaded, because it answers its connected clients.";
        Sentence stays = $"{detail}. The overload has followed the VIP, which stays here while its connected clients are answered.";
        return _hasFollowed
            ? report with { Weight = result.PassingWeight, Detail = Sentence.Text(stays) }
            : report with { Detail = Sentence.Text(seems) };
    }
}
