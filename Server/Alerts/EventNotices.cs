using ClusterPortal.Server.Data;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>Describes events. What several nodes say of one thing is one notice, also across messages.</summary>
internal sealed class EventNotices(IAlertWording words)
{
    /// <summary>Nodes notice the same fault within these microseconds of each other, by the clock that they share.</summary>
    private const long SameMoment = 10_000_000;

    /// <param name="earlier">Events that were dealt with before these.</param>
    public IEnumerable<Notice> Of(IEnumerable<ClusterEvent> events, IReadOnlyList<ClusterEvent> earlier)
    {
        var said = earlier.GroupBy(Topic).ToDictionary(g => g.Key, g => g.MaxBy(e => e.Order)!);
        foreach (var e in events.OrderBy(e => e.Order))
        {
            if (said.TryGetValue(Topic(e), out var other) && other.Node != e.Node && Math.Abs((double)e.Order - other.Order) < SameMoment)
                continue;
            said[Topic(e)] = e;
            var id = FormattableString.Invariant($"{e.Cluster}/{e.Kind}/{e.Id}");
            var severity = e.Kind is EventKind.FallbackOff or EventKind.PoolRestored ? Notice.Info : Notice.Warning;
            yield return new(id, Notice.Event, e.Kind, severity, Topic(e).Subject, $"{e.Node}: {words.English(e)}", e.At)
            {
                Link = words.Link(e.Cluster) + "/events",
            };
        }
    }

    private static (string Kind, string Subject, string? Part) Topic(ClusterEvent e) => (e.Kind,
        e.Data.GetValueOrDefault("service") ?? e.Data.GetValueOrDefault("device", ""),
        e.Data.GetValueOrDefault("server") ?? e.Data.GetValueOrDefault("target"));
}
