using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Outages;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>A time in which the nodes did not hear each other. It explains the stops and starts that would look like failovers.</summary>
/// <param name="Report">Comes some seconds after the end, when the groups are back.</param>
internal sealed record NetworkPause(ClusterEvent Report)
{
    private const long ReportedWithinMicroseconds = 8_000_000;

    private double DurationMs => Report.Number("durationMs") ?? 0;

    /// <summary>The pause in which a group left its owner, if any.</summary>
    public static NetworkPause? Of(Scene scene)
    {
        if (scene.Departure is not { Stop: { } stop, Reboot: null } || MoveCauses.IsPlanned(scene.Trouble.Cause))
            return null;
        if (scene.History.FirstOrDefault(e => e.Kind == EventKind.NetworkPaused && e.Order >= stop.Order) is not { } report)
            return null;
        var pause = new NetworkPause(report);
        var isExplained = pause.Names(scene.Group.Name) || scene.IsResumed;
        return isExplained && pause.Includes(stop) ? pause : null;
    }

    /// <summary>The scene is no failover: only the group's VIPs were gone, during a pause.</summary>
    public static bool WasOnlyPaused(Scene scene) => scene.IsResumed && Of(scene) is { } pause && !pause.IsOnlyOwnersLink(scene);

    /// <summary>The reported pause that includes this moment, if any.</summary>
    /// <param name="order">As <see cref="NodeEvent.Order"/>.</param>
    public static NetworkPause? Around(long order, IEnumerable<ClusterEvent> history) => history
        .Where(e => e.Kind == EventKind.NetworkPaused).Select(e => new NetworkPause(e)).FirstOrDefault(pause => pause.Includes(order));

    /// <summary>A node has just regained its lease, so a report may still come.</summary>
    /// <param name="history">Oldest first.</param>
    /// <param name="now">As <see cref="NodeEvent.Order"/>.</param>
    public static bool MayBeReported(IReadOnlyList<ClusterEvent> history, long now)
    {
        for (var i = history.Count - 1; i >= 0 && Math.Abs((double)now - history[i].Order) < ReportedWithinMicroseconds; i--)
        {
            if (history[i].Kind == EventKind.NetworkPaused)
                return false;
            if (history[i].Kind == EventKind.LeaseGained && HadLostLease(history[i].Node, history.Take(i)))
                return true;
        }

        return false;
    }

    /// <summary>It happened in the pause, or in the recovery from it.</summary>
    public bool Includes(ClusterEvent e) => Includes(e.Order);

    /// <summary>A pair reports one node's lost carrier as a pause too. A switch that reboots takes the carrier from both.</summary>
    public bool IsOnlyOwnersLink(Scene scene)
    {
        var failures = scene.History.Where(e => e.Kind is EventKind.ConditionFailed or EventKind.GroupFailed).Where(Includes);
        var failedNodes = failures.Select(e => e.Node).Distinct(StringComparer.Ordinal).ToList();
        return scene.Topology.Nodes.Count == 2 && failedNodes is [var only] && only == scene.Move.From;
    }

    /// <summary>To a pair, one dead link looks like a pause. The portal knows better if it has lost only that node's agent.</summary>
    public bool HasCutOffOneNode(IEnumerable<ClusterEvent> history) =>
        history.Where(e => e.Kind == EventKind.AgentDisconnected).Where(Includes).DistinctBy(e => e.Said("node"), StringComparer.Ordinal)
            .Count() == 1;

    /// <summary>The group has moved or restarted.</summary>
    public bool Names(string group) => Report.List("groups").Contains(group, StringComparer.Ordinal);

    public Sentence Describe()
    {
        var seconds = (long)Math.Max(1, Math.Round(DurationMs / 1_000));
        if (Report.Said("groups") is { Length: > 0 } groups)
            return $"The network paused for {seconds} s. Moved or restarted: {groups}.";
        return $"The network paused for {seconds} s. Nothing moved.";
    }

    private bool Includes(long order) => order <= Report.Order && order >= Report.Order - ReportedWithinMicroseconds - (DurationMs * 1_000);

    private static bool HadLostLease(string node, IEnumerable<ClusterEvent> earlier) =>
        earlier.LastOrDefault(e => e.Node == node && e.Kind is EventKind.LeaseLost or EventKind.AgentStarted)?.Kind == EventKind.LeaseLost;
}
