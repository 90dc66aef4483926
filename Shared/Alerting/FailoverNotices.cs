using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Shared.Alerting;

/// <summary>Describes failovers. Groups that move together, for the same cause, are one notice.</summary>
public sealed class FailoverNotices(IAlertWording words)
{
    private const int MostNames = 5;

    public IEnumerable<Notice> Of(IEnumerable<EndedMove> moves, ClusterStatus status, Silencing silencing) => moves
        .Where(move => IsNews(move.Story, status) && !IsSilenced(move.Story, silencing))
        .GroupBy(move => (move.Story.From, move.Story.To, move.Story.Cause, move.Turn)).Select(together => Of([.. together], status));

    /// <summary>A start in place is news only after an outage that is certain, and was too short for an alert of its own.</summary>
    private static bool IsNews(FailoverStory story, ClusterStatus status)
    {
        if (story.From != story.To)
            return story.Cause != OrderCause.FirstStart;
        var outages = status.Alerts.Open.Where(
            alert => alert.Kind is ProblemCode.GroupDown or ProblemCode.GroupBlocked or ProblemCode.NotServed);
        return IsUnplanned(story, status) && story.DowntimeLowMs != 0 && !outages.Any(alert => alert.Subject == story.Group);
    }

    private static bool IsSilenced(FailoverStory story, Silencing silencing) =>
        silencing.Covers(story.From) || (!MoveCauses.IsFault(story.Cause) && silencing.Covers(story.To));

    private static bool IsUnplanned(FailoverStory story, ClusterStatus status) => story.Cause == OrderCause.Watched
        ? !IsWatchedFailback(story, status)
        : MoveCauses.IsFault(story.Cause) || story.Cause == OrderCause.Condition;

    /// <summary>The group has left a sound node for the one with the highest priority.</summary>
    private static bool IsWatchedFailback(FailoverStory story, ClusterStatus status) =>
        story is { Cause: OrderCause.Watched, ConditionError: null }
        && status.Topology.Groups.Any(group => group.Name == story.Group && ClusterJudge.Preferred(status.Topology, group) == story.To);

    private Notice Of(List<EndedMove> together, ClusterStatus status)
    {
        var cluster = status.Cluster.Name;
        var (story, groups) = (together[0].Story, together.ConvertAll(a => a.Story.Group));
        var addresses = together.SelectMany(a => a.Story.Addresses).ToList();
        var summary = words.Say(Summary(What(groups, addresses), story, together.TrueForAll(a => a.WasHeld)));
        var kind = story.From == story.To ? "restart" : "failover";
        var severity = IsUnplanned(story, status) ? Notice.Warning : Notice.Info;
        var id = FormattableString.Invariant($"{cluster}/{kind}/{together[0].Id}");
        var worst = together.MaxBy(a => a.Story.DowntimeMs)!.Story;
        return new(id, Notice.Event, kind, severity, string.Join(", ", groups), summary, story.StartedAt)
        {
            Cause = words.Say(Cause(story, status)),
            From = story.From,
            To = story.To,
            DowntimeMs = worst.DowntimeMs is { } ms ? (long)Math.Round(ms) : null,
            DowntimeMeasured = worst.DowntimeMs is null ? null : worst.ClientGapMs is not null,
            DowntimeBound = worst.DowntimeBound,
            DowntimeLowMs = worst.DowntimeLowMs,
            DowntimeHighMs = worst.DowntimeHighMs,
            Link = words.Link(cluster) is { } page ? FormattableString.Invariant($"{page}/failover/{story.Id}") : null,
        };
    }

    private Sentence Cause(FailoverStory story, ClusterStatus status)
    {
        var cause = words.Cause(IsWatchedFailback(story, status) ? story with { Cause = OrderCause.Failback } : story);
        if (story.Condition is { } condition)
            return $"{cause} {condition} on {story.From}: {Sentence.Reported(story.ConditionError)}";
        if (story.ConditionError is { } fault)
            return Sentence.Reported(fault);
        var view = ClusterView.Of(status);
        if (view.DrillOf(story) is { } drill)
            return $"{cause}, during the drill \"{drill}\"";

        // A drill that was started on a node has no name.
        if (MoveCauses.IsFault(story.Cause) && view.Problems.Any(problem => problem.Code == NodeWarning.Drill))
            return $"{cause}, during a drill";
        return Sentence.Verbatim(cause);
    }

    private static Sentence What(List<string> groups, List<string> addresses)
    {
        var named = groups.Count == 1 ? (Sentence)$"Group {groups[0]}" : $"Groups {Some(groups)}";
        return addresses.Count == 0 ? named : $"{named} ({Some(addresses)})";
    }

    private static Sentence Summary(Sentence what, FailoverStory story, bool wasHeld) => story switch
    {
        { From: null } => (Sentence)$"{what} moved from another node to {story.To}.",
        _ when story.From != story.To => $"{what} moved from {story.From} to {story.To}.",
        _ when wasHeld => $"{what} resumed on {story.To}.",
        _ => $"{what} restarted on {story.To}.",
    };

    private static Sentence Some(List<string> names)
    {
        var first = string.Join(", ", names.Take(MostNames));
        return names.Count > MostNames ? (Sentence)$"{first} and {names.Count - MostNames} more" : Sentence.Verbatim(first);
    }
}
