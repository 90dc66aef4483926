using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live.Failovers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>The outages of one cluster that may be too short for a status to show: the downtime of moves, and the gaps of probes.</summary>
internal sealed class EventGaps
{
    private static readonly double WarmUpMicroseconds = RecentService.WarmUp.TotalMicroseconds;

    /// <summary>The other nodes' events about a move arrive within this time.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(3);

    /// <summary>A move is in the database by then, with a probe's measurement.</summary>
    private static readonly TimeSpan StoredWithin = TimeSpan.FromSeconds(20);

    /// <summary>A smaller difference from the portal's clock may be only the delay of a report.</summary>
    private static readonly TimeSpan LeastSkew = TimeSpan.FromSeconds(2);

    private readonly Queue<(ClusterEvent Event, DateTimeOffset At)> _waiting = [];
    private IReadOnlyList<ClusterEvent>? _history;
    private HashSet<long> _known = [];

    /// <summary>The gaps that have ended since an earlier look. The first look finds all in the history.</summary>
    public List<AvailabilitySpan> Look(IReadOnlyList<ClusterEvent> history, Func<ClusterStatus> status, DateTimeOffset now)
    {
        if (!ReferenceEquals(history, _history))
        {
            var ends = history.Where(e => e.Kind is EventKind.GroupStarted or EventKind.ClientGapEnded or EventKind.NetworkPaused).ToList();
            foreach (var end in ends.Where(e => !_known.Contains(e.Id)))
                _waiting.Enqueue((end, now));
            (_history, _known) = (history, [.. ends.Select(e => e.Id)]);
        }

        List<ClusterEvent> due = [];
        while (_waiting.TryPeek(out var next) && (now - next.At).Duration() >= Settling)
            due.Add(_waiting.Dequeue().Event);
        return due.Count == 0 ? [] : Of(due, history, status());
    }

    /// <summary>Adds the moves that may not be stored yet, so that a list never differs from the status beside it.</summary>
    public static IReadOnlyList<AvailabilitySpan> WithNewest(
        IReadOnlyList<AvailabilitySpan> stored, LiveCluster cluster, DateTimeOffset now) =>
        WithNewest(stored, cluster.Events, cluster.Snapshots.Now with { At = now });

    internal static IReadOnlyList<AvailabilitySpan> WithNewest(
        IReadOnlyList<AvailabilitySpan> stored, IReadOnlyList<ClusterEvent> history, ClusterStatus status)
    {
        var starts = history.Where(e => e.Kind == EventKind.GroupStarted && status.At - e.At - Behind(status, e.Node) < StoredWithin)
            .ToList();
        return starts.Count == 0 ? stored : [.. Of(starts, history, status).UnionBy(stored, span => (span.Subject, span.Id))];
    }

    public static OutageCause CauseOf(FailoverStory story)
    {
        var said = story.From is null || story.From == story.To || story.Cause == Trouble.Shutdown
            ? (Sentence)$"Group {story.Group} started again on {story.To}."
            : $"Group {story.Group} moved from {story.From} to {story.To}.";
        return new(OutageCause.Failover, Sentence.Text(said)) { MoveCause = story.Cause };
    }

    private static OutageCause CauseOf(Arrival arrival)
    {
        if (arrival.Pause is not { } pause)
            return WithFailedCondition(CauseOf(arrival.Story), arrival);
        var message = Sentence.Text(pause.Describe());
        return arrival.WasOnlyPaused ? new(EventKind.NetworkPaused, message) : CauseOf(arrival.Story) with { Message = message };
    }

    private static OutageCause WithFailedCondition(OutageCause move, Arrival arrival)
    {
        if (arrival.FailedCondition is not { } failed)
            return move;
        var detail = Sentence.Reported(failed.Said("detail"));
        var words = Sentence.Text($"Condition {failed.Said("condition")} of {arrival.Story.Group} fails on {failed.Node}: {detail}");
        return move with { Message = Sentence.Text(Paragraph.Of([words, move.Message])) };
    }

    /// <summary>How far a node's clock is behind the portal's.</summary>
    private static TimeSpan Behind(ClusterStatus status, string name)
    {
        var node = status.Nodes.FirstOrDefault(n => n.Name == name);
        return (node?.CountersAt ?? node?.ReportedAt) - node?.Report?.At is { } skew && skew.Duration() > LeastSkew ? skew : default;
    }

    private static List<AvailabilitySpan> Of(List<ClusterEvent> ends, IReadOnlyList<ClusterEvent> history, ClusterStatus status)
    {
        var starts = ends.FindAll(e => e.Kind == EventKind.GroupStarted);

        // These were stored as failovers before the pause was reported.
        foreach (var pause in ends.Where(e => e.Kind == EventKind.NetworkPaused).Select(report => new NetworkPause(report)))
            starts.AddRange(history.Where(e => e.Kind == EventKind.GroupStarted && pause.Includes(e)));
        var topology = EnabledResources.Of(status.Topology);
        List<(ClusterEvent Gap, ClusterEvent? Start, IEnumerable<AvailabilitySpan> Spans)> probed = [];
        foreach (var gap in ends.Where(e => e.Kind == EventKind.ClientGapEnded))
        {
            if (!Uri.TryCreate(gap.Said("target"), UriKind.Absolute, out var target) || gap.Number("gapMs") is not { } ms
                || topology.Groups.FirstOrDefault(g => Vips(g).Contains(target.IdnHost, StringComparer.Ordinal)) is not { } group)
                continue;
            var start = history.LastOrDefault(e => e.Is(EventKind.GroupStarted, "group", group.Name) && !group.OnEveryMember
                && e.Order <= gap.Order && e.Order >= gap.Order - (ms * 1_000) - WarmUpMicroseconds);
            if (start is not null)
                starts.Add(start);
            if (start?.Order >= gap.Order - (ms * 1_000))
                continue; // it is the downtime of that move
            var service = Services(topology, group).FirstOrDefault(s => s.Address == target.IdnHost && s.Port == target.Port);
            var cause = FailedServer(history, gap, service)
                ?? new(OutageCause.Probe, Sentence.Text($"{target.Authority} did not answer, as seen by {gap.Node}."));
            probed.Add((gap, start, Spans(status, gap, gap, ms, cause,
                [service is null ? (SubjectKind.Group, group.Name) : (SubjectKind.Service, service.Name)])));
        }

        var arrivals = Arrival.Of(starts, history, status.Topology).ToList();
        return
        [
            .. probed.Where(one => !arrivals.Exists(arrival => arrival.GapEnded?.Id == one.Gap.Id
                    || (arrival.Started.Id == one.Start?.Id && arrival.Story.Cause == OrderCause.FirstStart
                        && one.Gap.Order - arrival.Started.Order < WarmUpMicroseconds)))
                .SelectMany(one => one.Spans, (_, span) => span with { IsMeasured = true }),
            .. arrivals.SelectMany(arrival => Of(arrival, status, topology)),
        ];
    }

    private static IEnumerable<AvailabilitySpan> Of(Arrival arrival, ClusterStatus status, ClusterTopology topology)
    {
        var (story, group) = (arrival.Story, topology.Groups.First(g => g.Name == arrival.Story.Group));
        var ms = story.DowntimeMs ?? 0;
        if (story.Cause == OrderCause.FirstStart || Downtime.MayBeOnPurpose(story.Cause, story.From == story.To, ms))
            return [];
        var shown = status.Failovers.FirstOrDefault(one => one.Id == story.Id && one.Group == story.Group);
        var timeline = story with { Finished = true, Candidates = shown?.Candidates ?? [] };
        return Spans(status, arrival.Started, arrival.GapEnded ?? arrival.Started, ms, CauseOf(arrival),
            [(SubjectKind.Group, group.Name), .. Services(topology, group).Select(service => (SubjectKind.Service, service.Name))])
            .Select(span => span with
            {
                IsMeasured = story.ClientGapMs is not null,
                DowntimeBound = story.DowntimeBound,
                FailoverId = arrival.WasOnlyPaused ? null : story.Id,
                Timeline = arrival.WasOnlyPaused ? null : timeline,
            });
    }

    /// <param name="source">Identifies the gap, and has the clock that dates it.</param>
    private static IEnumerable<AvailabilitySpan> Spans(
        ClusterStatus status, ClusterEvent source, ClusterEvent end, double ms, OutageCause cause, List<(SubjectKind, string)> subjects)
    {
        var behind = Behind(status, source.Node);
        var agoMs = (status.At - source.At - behind).TotalMilliseconds - (((double)end.Order - source.Order) / 1_000);
        var keptMs = TimeSpan.FromDays(ClusterAvailability.KeptDays).TotalMilliseconds;
        if (ms is not >= 0 || agoMs > keptMs || source.Order <= 0)
            return [];
        var to = status.At.AddMilliseconds(-Math.Max(0, agoMs));
        var from = to.AddMilliseconds(-Math.Round(Math.Min(ms, keptMs)));
        return subjects.Select(AvailabilitySpan.SubjectOf).Select(subject =>
            new AvailabilitySpan(status.Cluster.Id, subject, -source.Order, ServedState.NotServed, from, to) { Cause = cause });
    }

    /// <summary>A dead real server gets its share of the requests until its check fails.</summary>
    private static OutageCause? FailedServer(IReadOnlyList<ClusterEvent> history, ClusterEvent gap, VirtualService? service) =>
        service is not null && history.LastOrDefault(e => Math.Abs((double)e.Order - gap.Order) < Settling.TotalMicroseconds
            && e.Is(EventKind.CheckFailed, "service", service.Name)) is { } failed
            ? new(ProblemCode.ServerDown, Sentence.Text(
                $"Real server {failed.Said("server")} of {service.Name} is down: {KeyedText.OrLegacy(failed.Said("detail") ?? "")}"))
            : null;

    private static IEnumerable<string> Vips(Group group) => group.Resources.OfType<IpResource>().Select(vip => vip.Address);

    private static IEnumerable<VirtualService> Services(ClusterTopology topology, Group group) =>
        group.Resources.Any(resource => resource is DirectorResource) ? IpvsCompiler.ServicesOf(topology, group) : [];
}
