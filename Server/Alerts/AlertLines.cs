using System.Globalization;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Alerts;

/// <summary>Words events as the lines of a message. What several nodes say of one thing is one line, also across messages.</summary>
public sealed class AlertLines(IEventWording words)
{
    /// <summary>Nodes notice the same fault within these microseconds of each other, by the clock that they share.</summary>
    private const long SameMoment = 10_000_000;

    /// <param name="earlier">Events that were dealt with before these.</param>
    public IReadOnlyList<string> Of(IReadOnlyList<ClusterEvent> events, IReadOnlyList<ClusterEvent> earlier)
    {
        var said = earlier.GroupBy(Topic, StringComparer.Ordinal)
            .ToDictionary(g => g.Key, g => g.MaxBy(e => e.Order)!, StringComparer.Ordinal);
        var lines = new List<string>();
        foreach (var e in events.OrderBy(e => e.Order))
        {
            if (said.TryGetValue(Topic(e), out var other) && other.Node != e.Node && Math.Abs((double)e.Order - other.Order) < SameMoment)
                continue;
            said[Topic(e)] = e;
            lines.Add(string.Create(CultureInfo.InvariantCulture, $"{e.At:HH:mm:ss} {e.Node}: {words.English(e)}"));
        }

        return lines;
    }

    /// <summary>A group's state and a condition are facts about the node that reports them.</summary>
    private static string Topic(ClusterEvent e) => string.Join('\n', e.Kind,
        e.Kind is EventKind.GroupStarted or EventKind.GroupFailed or EventKind.GroupBlocked
            || e.Data.ContainsKey("condition") ? e.Node : "",
        e.Data.GetValueOrDefault("peer"), e.Data.GetValueOrDefault("group"), e.Data.GetValueOrDefault("service"),
        e.Data.GetValueOrDefault("server"), e.Data.GetValueOrDefault("device"),
        e.Kind == EventKind.GroupWaiting ? e.Data.GetValueOrDefault("reason") : "");
}
