using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Alerts;

/// <summary>Describes failovers. Groups that move together, for the same cause, are one notice.</summary>
internal sealed class FailoverNotices(IAlertWording words)
{
    private const int MostNames = 5;

    public IEnumerable<Notice> Of(IEnumerable<Arrival> arrivals, ClusterStatus status, Silencing silencing) => arrivals
        .Where(a => IsNews(a, status) && !silencing.Covers(a.Story.From) && (a.IsFault || !silencing.Covers(a.Story.To)))
        .GroupBy(a => (a.Story.From, a.Story.To, a.Story.Cause, a.Turn)).Select(together => Of([.. together], status));

    /// <summary>A start in place is news only after an outage that was too short for an alert of its own.</summary>
    private static bool IsNews(Arrival arrival, ClusterStatus status) => arrival.Story.Cause != OrderCause.FirstStart
        && (arrival.Story.From != arrival.Story.To || (IsUnplanned(arrival) && !status.Alerts.Open.Any(alert =>
            alert.Subject == arrival.Story.Group && alert.Kind is ProblemCode.GroupDown or ProblemCode.GroupBlocked)));

    private static bool IsUnplanned(Arrival arrival) => arrival.IsFault || arrival.Story.Cause == OrderCause.Condition;

    private Notice Of(List<Arrival> together, ClusterStatus status)
    {
        var cluster = status.Cluster.Name;
        var (first, story, groups) = (together[0], together[0].Story, together.ConvertAll(a => a.Story.Group));
        var addresses = together.SelectMany(a => a.Story.Addresses).ToList();
        var summary = words.Say(Summary(What(groups, addresses), story, together.TrueForAll(a => a.WasHeld)));
        var kind = story.From == story.To ? "restart" : "failover";
        var severity = IsUnplanned(first) ? Notice.Warning : Notice.Info;
        var id = FormattableString.Invariant($"{cluster}/{kind}/{first.Started.Id}");
        var worst = together.MaxBy(a => a.Story.DowntimeMs)!.Story;
        return new(id, Notice.Event, kind, severity, string.Join(", ", groups), summary, story.StartedAt)
        {
            Cause = words.Say(Cause(first, status)),
            From = story.From,
            To = story.To,
            DowntimeMs = worst.DowntimeMs is { } ms ? (long)Math.Round(ms) : null,
            DowntimeMeasured = worst.DowntimeMs is null ? null : worst.ClientGapMs is not null,
            DowntimeBound = worst.DowntimeBound,
            DowntimeLowMs = worst.DowntimeLowMs,
            DowntimeHighMs = worst.DowntimeHighMs,
            Link = FormattableString.Invariant($"{words.Link(cluster)}/failover/{story.Id}"),
        };
    }

    private Sentence Cause(Arrival arrival, ClusterStatus status)
    {
        var cause = words.Cause(arrival.Story);
        if (arrival.FailedCondition is { } failed)
            return $"{cause} {failed.Said("condition")} on {failed.Node}: {Sentence.Reported(failed.Said("detail"))}";
        var view = ClusterView.Of(status);
        if (view.DrillOf(arrival.Story) is { } drill)
            return $"{cause}, during the drill \"{drill}\"";

        // A drill that was started on a node has no name.
        if (arrival.IsFault && view.Problems.Any(problem => problem.Code == NodeWarning.Drill))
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
