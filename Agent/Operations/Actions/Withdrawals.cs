using ClusterPortal.Agent.Operations.Editing;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>The <see cref="ActionPlan.Withdrawal"/> of each action that waits.</summary>
internal static class Withdrawals
{
    public static Func<ClusterStatus, Sentence?> OfStandby(ClusterStatus before, string node, bool isStandby)
    {
        var reversal = Reversal.OfStandby(before, node, isStandby);
        Sentence reason = isStandby ? (Sentence)$"{node} was brought online again." : $"{node} was put in standby again.";
        return now =>
        {
            var report = ClusterView.Of(now).ReportOf(node);
            bool? isReached = report is null ? null : report.Membership.Standby == isStandby;
            return reversal.HasHappened(now, isReached) ? reason : null;
        };
    }

    /// <param name="target">Null: the action is a release.</param>
    public static Func<ClusterStatus, Sentence?> OfPin(ClusterStatus before, string group, string? target)
    {
        var reversal = Reversal.OfPin(before, group, target is null ? group : $"{group} → {target}");
        var lostPin = target is null ? null : new LostPin(group, target);
        return now =>
        {
            var view = ClusterView.Of(now);
            var pin = view.Group(group)?.PinnedTo;
            bool? isReached = pin is null ? null : pin == target;
            if (reversal.HasHappened(now, isReached))
                return $"A later move or release of {group} has replaced this one.";
            if (lostPin?.IsLost(view) == true)
                return $"{group} is no longer pinned to {target}: it was released, or that node was missing meanwhile. Repeat the move.";
            return OfRunningGroup(before, now, group);
        };
    }

    /// <summary>For an action that ends when the group serves again.</summary>
    public static Sentence? OfRunningGroup(ClusterStatus before, ClusterStatus now, string group)
    {
        return IsEnabled(before) && !IsEnabled(now) ? (Sentence)$"{group} was stopped or removed meanwhile." : null;

        bool IsEnabled(ClusterStatus status) => status.Topology.Groups.Any(one => one.Name == group && !one.Disabled);
    }

    /// <summary>A server that is removed goes on draining, so that withdraws nothing.</summary>
    /// <param name="server">A <see cref="ServiceServer.Name"/>.</param>
    public static Sentence? OfDrain(ClusterStatus now, string server) =>
        ServiceServer.All(now.Topology).Any(one => !one.Server.Drain && one.Name == server)
            ? (Sentence)$"The drain of {server} was ended."
            : null;

    public static Sentence? OfMaintenance(ClusterStatus now, string node, bool isOn) =>
        now.Topology.Nodes.Any(one => one.Name == node && one.Maintenance != isOn)
            ? (Sentence)$"A later request has changed the maintenance of {node}."
            : null;
}
