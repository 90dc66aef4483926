using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Live.Failovers;

/// <summary>
/// Names the cause of a move. The coordinator gives it in its order. Other events only date it, except for orders that were stored
/// before 0.3.0 and for what the coordinator cannot know.
/// </summary>
/// <param name="left">The event with which the group began to leave its owner.</param>
internal sealed class Causes(Group group, Move move, Departure departure, ClusterEvent left, Reboots reboots, ClusterTopology topology)
{
    /// <summary>A command or failure that is older when the group leaves its node is not where that move began.</summary>
    private const long LongestLeadMicroseconds = 60_000_000;

    private readonly List<string> _ordered = [.. departure.Events.Where(departure.IsOrder).Select(e => e.Said("cause")).OfType<string>()];

    /// <summary>Null for a group that starts where it runs, without having stopped: it has only gained a resource.</summary>
    public Trouble? Find()
    {
        if (move.From is null)
            return Dated(Named() ?? OrderCause.FirstStart);
        if (ShutDown() is { } stop)
            return new(Trouble.Shutdown, stop);

        // A peer takes an owner without a carrier for dead, but the group has waited for that owner's link.
        if (move.To == move.From && departure.Reboot is null && Sign(OrderCause.ResourceFailed) is { } failure)
            return failure;

        // A dying node can still report a failure, such as the loss of a link. The move then waited for its death, not for that.
        if (_ordered.Contains(OrderCause.NodeLost, StringComparer.Ordinal))
            return Dated(OrderCause.NodeLost);
        if (Named() is { } named)
            return Dated(named);
        if (departure is { Stop: null, Reboot: not null })
            return Dated(OrderCause.NodeLost);
        if (move.To is null && LeaseLost() is { } lost)
            return lost;
        if (departure.Proof is null && move.From == move.To)
            return Sign(OperationKind.Restart);
        return Sign(OrderCause.NodeLost) ?? Sign(OrderCause.Standby) ?? Sign(OrderCause.Move) ?? Sign(OrderCause.ResourceFailed)
            ?? LeaseLost() ?? Sign(OperationKind.Restart) ?? new(Unnamed(), left);
    }

    private static bool IsAction(ClusterEvent e, string verb) => e.Is(EventKind.OperatorAction, "verb", verb);

    /// <summary>A coordinator that has restarted knows of no previous owner, and none knows why an owner stopped by itself.</summary>
    private string? Named() => _ordered.Find(cause => cause != OrderCause.Duplicate) switch
    {
        OrderCause.Stopped or OrderCause.FirstStart => null,
        var cause => cause,
    };

    private Trouble Dated(string cause) => Sign(cause) ?? new(cause, left);

    private Trouble? Sign(string cause)
    {
        if (cause == OrderCause.NodeLost && departure.Silence is { } silence)
            return new(departure.WasCutOff ? EventKind.QuorumLost : cause, silence.FirstSign);
        if (cause == OrderCause.NodeLost && departure.Reboot is { } reboot && reboot.Order < left.Order)
            return new(cause, reboot);
        var lead = departure.Events.Where(e => e.Order <= left.Order && e.Order >= left.Order - LongestLeadMicroseconds);
        return lead.FirstOrDefault(e => IsSign(e, cause)) is { } sign ? new(cause, sign) : null;
    }

    private bool IsSign(ClusterEvent e, string cause) => cause switch
    {
        OrderCause.Standby when e.Kind == EventKind.StandbySet => e.Node == move.From,
        OrderCause.Standby => IsAction(e, OperationKind.Standby) && e.Said("target") == move.From,
        OrderCause.Move or OperationKind.Restart => IsAction(e, cause) && e.Said("group") == group.Name,
        OrderCause.ResourceFailed => e.Is(EventKind.GroupFailed, "group", group.Name),
        _ => false,
    };

    /// <summary>The group's stop, if the next owner's agent started only after the former one's had stopped.</summary>
    private ClusterEvent? ShutDown()
    {
        if (departure.Stop is not { } stop || Named() is OrderCause.Topology or OrderCause.ResourceFailed)
            return null;
        var afterExit = departure.Events.SkipWhile(e => e.Id != stop.Id).SkipWhile(e => e.Node != move.From || !IsExit(e));
        return afterExit.Any(e => reboots.Includes(e) && e.Node == move.To) ? stop : null;

        static bool IsExit(ClusterEvent e) =>
            e.Said("reason") == "agent-stopping" || (e.Kind == EventKind.AgentStopped && e.Said("reason") != "replaced");
    }

    /// <summary>The lease ends a moment before the node notices that it has lost quorum.</summary>
    private Trouble? LeaseLost()
    {
        if (departure.Stop is not { Kind: EventKind.LeaseLost } lost)
            return null;
        var hasLostQuorum = departure.Events.Exists(e => e.Kind == EventKind.QuorumLost && e.Node == move.From);
        return new(hasLostQuorum ? EventKind.QuorumLost : EventKind.LeaseLost, lost);
    }

    private string Unnamed()
    {
        if (departure.Stop?.Kind == EventKind.GroupInterrupted)
            return OperationKind.Restart;
        if (departure.Stop is null && _ordered.Contains(OrderCause.FirstStart, StringComparer.Ordinal))
            return OrderCause.NodeLost; // all nodes lost power together
        var condition = departure.Events.FindLast(e => e.Node == move.From
            && e.Kind is EventKind.ConditionFailed or EventKind.ConditionRecovered
            && e.List("group").Contains(group.Name, StringComparer.Ordinal));
        if (condition?.Kind == EventKind.ConditionFailed)
            return OrderCause.Condition;
        var returns = move.To is not null && move.To != move.From && move.To == ClusterJudge.Preferred(topology, group);
        return returns ? OrderCause.Failback : OrderCause.Move;
    }
}
