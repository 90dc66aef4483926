using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Alerting;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Server.Alerts;

/// <summary>Describes events. What several nodes say of one thing is one notice, also across messages.</summary>
internal sealed class EventNotices(IAlertWording words, ClusterView view)
{
    /// <summary>Nodes notice the same fault within these microseconds of each other, by the clock that they share.</summary>
    private const long SameMoment = 10_000_000;

    /// <param name="earlier">Events that were dealt with before these.</param>
    public IEnumerable<Notice> Of(IEnumerable<ClusterEvent> events, IReadOnlyList<ClusterEvent> earlier)
    {
        var said = earlier.GroupBy(e => (Topic(e), IsOfStandby(e))).ToDictionary(g => g.Key, g => g.MaxBy(e => e.Order)!);
        foreach (var e in events.Where(e => !IsOnlyOfStandbysTable(e)).OrderBy(IsOfStandby).ThenBy(e => e.Order))
        {
            // What a standby has said does not stand for the director that has the clients.
            var key = (Topic(e), IsOfStandby(e));
            if (Repeats(e, said.GetValueOrDefault(key)) || Repeats(e, said.GetValueOrDefault((Topic(e), false))))
                continue;
            said[key] = e;
            var id = FormattableString.Invariant($"{e.Cluster}/{e.Kind}/{e.Id}");
            var severity = e.Kind is EventKind.FallbackOff or EventKind.PoolRestored ? Notice.Info : Notice.Warning;
            yield return new(id, Notice.Event, e.Kind, severity, Topic(e).Subject, $"{Speaker(e)}: {words.Describe(e)}", e.At)
            {
                Link = words.Link(e.Cluster) + "/events",
            };
        }
    }

    private static bool Repeats(ClusterEvent e, ClusterEvent? other) =>
        other is not null && other.Node != e.Node && Math.Abs((double)e.Order - other.Order) < SameMoment;

    private bool IsOfStandby(ClusterEvent e)
    {
        var service = view.Services.FirstOrDefault(one => one.Declared.Name == e.Data.GetValueOrDefault("service"));
        if (service?.Director is null || view.Status.Failovers.Any(move => move.From == e.Node && move.StartedAt >= e.At))
            return false;
        return service.Director.Node != e.Node && !view.HoldersOf(service.Declared.Address ?? "").Contains(e.Node, StringComparer.Ordinal);
    }

    /// <summary>No client feels that. If it lasts, it is the problem servers-unreachable, which has its own message.</summary>
    private bool IsOnlyOfStandbysTable(ClusterEvent e) =>
        e.Kind is EventKind.PoolLow or EventKind.PoolRestored or EventKind.FallbackOn or EventKind.FallbackOff
        && IsOfStandby(e) && RolloutAt(e) is null;

    private ClusterOperation? RolloutAt(ClusterEvent e)
    {
        var at = view.OnPortalClock(e.Node, e.At);
        return view.Status.Operations.FirstOrDefault(one =>
            one.Kind == OperationKind.Apply && one.StartedAt <= at && at <= (one.EndedAt ?? at));
    }

    private string Speaker(ClusterEvent e)
    {
        if (!IsOfStandby(e))
            return e.Node;
        var rollout = RolloutAt(e);
        return words.Say(rollout is null ? (Sentence)$"{e.Node} (standby)" : $"{e.Node} (standby, trying {rollout.Subject})");
    }

    private static (string Kind, string Subject, string? Part) Topic(ClusterEvent e) => (e.Kind,
        e.Data.GetValueOrDefault("service") ?? e.Data.GetValueOrDefault("device", ""),
        e.Data.GetValueOrDefault("server") ?? e.Data.GetValueOrDefault("target"));
}
