using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Shared.Status.Changes;

/// <summary>Finds the faults of a revision that leave everything served, but take the failover away.</summary>
internal sealed class FailoverLoss(HarmBaseline before, HarmScope scope, ClusterView view)
{
    /// <summary>A node tests a fence device as soon as it has its declaration. A stage waits no longer than this for the result.</summary>
    private static readonly TimeSpan LongestFenceTest = TimeSpan.FromSeconds(30);

    private readonly HashSet<string> _reserves = new(before.Reserves, StringComparer.Ordinal);

    /// <param name="updated">The reports of the nodes that run the revision.</param>
    public IEnumerable<HarmFinding> Findings(IReadOnlyList<NodeReport> updated) =>
        updated.SelectMany(OfFenceDevices).Concat(OfStandbys(updated));

    /// <summary>A device that never worked from this node counts only if it works from none, which is a problem of the cluster.</summary>
    private IEnumerable<HarmFinding> OfFenceDevices(NodeReport report)
    {
        foreach (var device in view.Status.Topology.FenceDevices.Where(d =>
            scope.Altered.FenceDevices.Contains(d.Name, StringComparer.Ordinal) && d.Nodes.Any(node => node != report.Node)))
        {
            var hadWorked = _reserves.Contains(HarmBaseline.Fault("fence", report.Node, device.Name));
            var test = report.FenceDevices.FirstOrDefault(t => t.Device == device.Name
                && report.At - t.At <= view.Status.At - before.StartedAt);
            if (test is null && (hadWorked || scope.IsLast) && scope.Age < LongestFenceTest)
                yield return new(FindingKind.Pending, $"{report.Node} has not tested the fence device {device.Name} yet");
            else if (test is { Ok: false } && hadWorked)
                yield return new(FindingKind.Suspect,
                    $"{report.Node} can no longer use the fence device {device.Name} ({Sentence.Reported(test.Detail)})", Loss.Failover);
        }
    }

    /// <summary>A standby that the revision itself rules out is in its plan, and no fault.</summary>
    private IEnumerable<HarmFinding> OfStandbys(IReadOnlyList<NodeReport> updated) =>
        from one in view.Groups
        where one.Plan?.Candidates.Any(c => c.Reason is "failed" or "condition" or "host" or "ping-lost"
            && updated.Any(report => report.Node == c.Node && !report.Membership.Standby && !report.Conditions.Any(condition =>
                condition.Group == one.Name && condition.State == ConditionState.Pending))
            && !view.Status.Topology.Nodes.Any(node => node.Name == c.Node && node.Standby)
            && _reserves.Contains(HarmBaseline.Fault("standby", c.Node, one.Name))
            && !before.Known.Contains(HarmBaseline.Fault(c.Reason, c.Node), StringComparer.Ordinal)) == true
        where LacksStandby(one)
        let awaitsClone = updated.SelectMany(report => report.Groups)
            .Any(needed => needed.State == GroupState.Starting && one.Declared.Constraints.Any(c => c.Group == needed.Group))
        select new HarmFinding(awaitsClone ? FindingKind.Pending : FindingKind.Suspect,
            $"no other node can take over {one.Name} any more", Loss.Failover);

    /// <summary>The status counts a failed node as a last resort. A rollout does not, since its revision caused the failure.</summary>
    private bool LacksStandby(GroupView group)
    {
        if (view.Problems.Any(problem => problem.Code == ProblemCode.NoStandby && problem.Subject == group.Name))
            return true;
        return group is { EligibleNodes: 1, Owners.Count: > 0 } && group.Unfit.Any(candidate => candidate.Reason == "failed");
    }
}
