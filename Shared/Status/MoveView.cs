using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status;

/// <summary>
/// A group on its way off a node. Each node reports in its own time, so the problems of those seconds contradict each other. People
/// are shown the move instead.
/// </summary>
/// <param name="Cause">As in <see cref="FailoverStory.Cause"/>.</param>
/// <param name="Since">By the portal's clock.</param>
public sealed record MoveView(string Group, string From, string? To, string Cause, DateTimeOffset Since)
{
    /// <summary>After the deadtime, the nodes have agreed and reported within this time.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(2);

    /// <summary>A move that takes this much longer than the deadtime is shown as the outage that it is.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(30);

    public bool IsFailover => IsFault(Cause);

    /// <value>Clients have had no answer since it began. An owner whose condition fails may serve until it stops.</value>
    public bool IsOutage => IsFailover && Cause != OrderCause.Condition;

    public static bool IsFault(string cause) =>
        cause is OrderCause.NodeLost or OrderCause.ResourceFailed or OrderCause.Condition or EventKind.LeaseLost or EventKind.QuorumLost
            or EventKind.NodeStoodStill or OrderCause.Watched;

    /// <summary>A move of watched software is known only once it has ended.</summary>
    internal static List<MoveView> Of(ClusterView view) => view.IsObserved ? [] :
    [
        .. view.Groups.Where(group => view.Reports.Count > 0 && group.IsWanted && !group.Declared.OnEveryMember)
            .Select(group => FromRecord(view, group)).OfType<MoveView>().Where(move => move.Proceeds(view)),
    ];

    /// <summary>A move hides no split-brain, no outage of a group that stays, and no critical problem that is older than it.</summary>
    internal static MoveView? Leading(ClusterView view)
    {
        if (view.Moves.MaxBy(one => one.IsFailover) is not { } move)
            return null;
        var moving = view.Moves.Select(one => one.Group).ToHashSet(StringComparer.Ordinal);
        var hides = view.Clients.Any(one => one.Outage is not null && !moving.Contains(one.Seen.Group))
            || view.Problems.Any(problem => problem.Severity == ProblemSeverity.Critical && Outweighs(problem));
        return hides ? null : move;

        bool Outweighs(ClusterProblem problem) =>
            problem.Code is ProblemCode.AddressTwice or ProblemCode.GroupTwice or ProblemCode.QuorumTwice
            || (problem.SubjectKind == SubjectKind.Group ? !moving.Contains(problem.Subject) : move.Since - problem.Since > Settling);
    }

    /// <summary>Events and reports travel separately, so a move lasts until both show its end.</summary>
    private static MoveView? FromRecord(ClusterView view, GroupView group)
    {
        if (view.Status.Failovers.FirstOrDefault(one => one.Group == group.Name) is not { From: { } from } story || from == story.To)
            return null;
        var since = view.OnPortalClock(story.To, story.StartedAt);
        var ended = since.AddMilliseconds(story.Phases.Max(phase => (double?)phase.AtMs) ?? 0);
        var hasArrived = group.Owners is [var owner] && owner != from;
        var isUnderWay = story.Finished ? !hasArrived && story.To is not null && view.Status.At - ended < Settling / 2
            : !hasArrived || story.To is null || view.Gaps.Any(gap => gap.Group == group.Name && gap.To is null);
        return isUnderWay ? new(group.Name, from, story.To, story.Cause, since) : null;
    }

    private static bool CouldHaveQuorum(ClusterView view) => view.HasQuorum
        || view.Status.Topology.Nodes.Where(node => view.IsReporting(node.Name) || view.IsSeenByPeers(node.Name)).Sum(node => node.Votes)
            >= view.Quorum!.VotesNeeded;

    private bool Proceeds(ClusterView view)
    {
        var deadtime = TimeSpan.FromMilliseconds(view.Status.Topology.Timing.DeadtimeMs);
        var waitsForLease = Cause is OrderCause.NodeLost or EventKind.QuorumLost;
        var late = view.Status.At - Since - (waitsForLease || deadtime < Settling ? deadtime : Settling);
        return Since - view.Status.At < Settling && CouldHaveQuorum(view)
            && (late < Settling || (late < Longest && !view.Problems.Any(Blocks)));
    }

    private bool Blocks(ClusterProblem problem) => problem.Code is ProblemCode.NoQuorum or ProblemCode.NoCoordinator
        || (problem.Subject == Group
            && (problem.Code == ProblemCode.GroupBlocked || problem.Data.GetValueOrDefault("waiting") == WaitReasons.NoCandidate));
}
