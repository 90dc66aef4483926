using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Follows an operator's confirmation that a node is off, until an agent counts that node as fenced.</summary>
internal static class ConfirmationPlanner
{
    private const int StepSeconds = 10;

    /// <summary>No report has the wait for a node that was removed from the topology.</summary>
    private static readonly TimeSpan ForRemovedNode = TimeSpan.FromHours(1);

    /// <param name="takers">The nodes whose agents may get the confirmation. It is lost if one of them restarts.</param>
    /// <param name="newestEvent">The id of the last event before the confirmation.</param>
    public static ActionPlan Follow(string target, IReadOnlyList<string> takers, ClusterStatus before, long newestEvent)
    {
        var isRemoved = before.Topology.Nodes.All(node => node.Name != target);
        var wait = isRemoved ? ForRemovedNode : TimeSpan.FromMilliseconds(WaitMs(before, target, takers) ?? 0);
        return new(target)
        {
            WaitsFor = now => IsTaken(now) ? null : Waiting(now, target, takers),
            Failure = now => IsTaken(now) ? null : Voided(now) ?? Forgotten(before, now, takers),
            ThroughWithin = wait + ActionPlan.UsuallyThroughWithin,
        };

        IEnumerable<ClusterEvent> Events(ClusterStatus now, string kind) =>
            now.RecentEvents.Where(e => e.Id > newestEvent && e.Kind == kind && e.Data.GetValueOrDefault("target") == target);

        bool IsTaken(ClusterStatus now) => Events(now, EventKind.NodeFenced).Any();

        // A fence device that fails is asked again, and so names a pause.
        Sentence? Voided(ClusterStatus now) => Events(now, EventKind.FencingFailed).Where(e => e.Data.GetValueOrDefault("againMs") == "0")
            .Select(e => (Sentence)$"{target} is not off: {Sentence.Reported(e.Data.GetValueOrDefault("reason"))}.").FirstOrDefault();
    }

    private static IEnumerable<NodeReport> ReportsOf(ClusterStatus status, IReadOnlyList<string> nodes) =>
        status.Nodes.Where(node => nodes.Contains(node.Name, StringComparer.Ordinal)).Select(node => node.Report).OfType<NodeReport>();

    private static long? WaitMs(ClusterStatus status, string target, IReadOnlyList<string> takers) => ReportsOf(status, takers)
        .SelectMany(report => report.Peers).Where(peer => peer.Node == target).Max(peer => peer.ConfirmationWaitMs);

    /// <summary>In steps, so that a terminal does not get a line each second.</summary>
    private static Sentence Waiting(ClusterStatus now, string target, IReadOnlyList<string> takers)
    {
        if (WaitMs(now, target, takers) is not { } waitMs)
            return $"{target} does not count as fenced yet";
        if (!ReportsOf(now, takers).Any(report => report.Membership.Quorate))
            return $"the cluster has no quorum, so {target} may still have a lease";
        var seconds = (long)Math.Ceiling(waitMs / 1_000.0 / StepSeconds) * StepSeconds;
        return $"{target} could hold or stop its services for up to {seconds} s more, if it were only cut off";
    }

    private static Sentence? Forgotten(ClusterStatus before, ClusterStatus now, IReadOnlyList<string> takers) => ReportsOf(now, takers)
        .Where(report => ReportsOf(before, [report.Node]).Any(earlier => earlier.Incarnation != report.Incarnation))
        .Select(report => (Sentence)$"The agent of {report.Node} has restarted before the confirmation took effect. Confirm again.")
        .FirstOrDefault();
}
