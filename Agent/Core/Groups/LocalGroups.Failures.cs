using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>What a node does by itself when something it runs fails.</summary>
internal sealed partial class LocalGroups
{
    private IReadOnlyDictionary<string, Eligibility> _conditions = new Dictionary<string, Eligibility>(StringComparer.Ordinal);

    /// <summary>When the next failure is old enough to be forgotten, or a probe is due.</summary>
    public Instant NextDeadline
    {
        get
        {
            var next = Instant.Never;
            foreach (var group in _all)
                next = Instant.Min(next, Instant.Min(ForgottenAt(group), ProbeDeadline(group)));
            return next;
        }
    }

    /// <summary>When the host has again what it lacked, the failures that this caused are forgotten.</summary>
    public void Follow(ConditionsChanged conditions)
    {
        (_conditions, node.HasConditions) = (conditions.Groups, true);
        foreach (var group in _all)
        {
            var (before, now) = (group.Eligibility, _conditions.GetValueOrDefault(group.Name));
            if (before == now)
                continue;
            group.Eligibility = now;
            node.Changed = true;
            if (before.State == EligibilityState.Unready && now.State != before.State
                && (group.Idle || group.State == GroupState.Stopping)
                && group is { FenceMe: false, FailCount: < Obstacles.StoppedByFailure })
                Cleanup(group.Name);
        }
    }

    /// <summary>A start on a node that has reached the migration threshold is a retry: no other node was left.</summary>
    private static void Retry(LocalGroup group)
    {
        if (group.Idle && group.FailCount >= group.Threshold && group.FailCount != Obstacles.StoppedByFailure)
            (group.Retries, group.FailCount) = (group.FailCount - group.Threshold + 1, 0);
    }

    /// <summary>A resource of a running group failed by itself: what follows is declared with the resource.</summary>
    public void Failed(GroupFailure failure)
    {
        if (!_groups.TryGetValue(failure.Group, out var group) || group.State != GroupState.Started || Declared(group.Name) is not { } declared)
            return;
        var action = declared.Resources.FirstOrDefault(r => r.Name == failure.Resource)?.OnFail ?? FailureAction.Restart;
        var failures = failure.NeedsAnotherNode && !IsUnmanaged(group) ? Math.Max(1, group.Threshold - group.FailCount) : 1;
        Count(group, failure.Resource, failure.Error, action == FailureAction.Ignore ? 0 : failures);
        if (action == FailureAction.Ignore || IsUnmanaged(group))
            return;
        switch (action)
        {
            case FailureAction.Restart when group.FailCount < declared.MigrationThreshold && !CarriesPrimary(group):
                Restart(group, failure.Resource);
                return;
            case FailureAction.Block:
                (group.State, group.StillRuns) = (GroupState.Blocked, true);
                node.Emit(EventKind.GroupBlocked, EventSeverity.Error, ("group", group.Name), ("resource", failure.Resource), ("reason", failure.Error));
                return;
            case FailureAction.Stop:
                group.FailCount = Obstacles.StoppedByFailure;
                break;
            case FailureAction.Fence:
                group.FenceMe = true;
                break;
            case FailureAction.Standby when !node.Standby:
                node.Standby = true;
                node.Emit(EventKind.StandbySet, EventSeverity.Warning, ("by", failure.Resource));
                break;
        }

        Stop(group, "failed");
    }

    private void Restart(LocalGroup group, string resource)
    {
        node.Emit(EventKind.GroupRestarting, EventSeverity.Warning,
            ("group", group.Name), ("resource", resource), ("failures", NodeContext.Text(group.FailCount)), ("threshold", NodeContext.Text(Declared(group.Name)!.MigrationThreshold)));
        RestartAfterProbes(group, resource);
    }

    private void Again(LocalGroup group, string resource)
    {
        group.State = GroupState.Starting;
        group.Attempt++;
        group.Since = node.Now;
        node.Changed = true;
        node.Effects.Add(new RestartGroup(group.Name, group.Attempt, resource) { TrimsTo = group.Kept?.Count });
    }

    /// <summary>A promoted copy cannot restart in place: the groups above it stop first, and it starts again as any clone does.</summary>
    private bool CarriesPrimary(LocalGroup group) => group.Resources.Any(r => r is OcfResource { Promotable: true }) && IsNeeded(group);

    /// <summary>An operator's wish; nothing is counted.</summary>
    public void Restart(string name)
    {
        if (!_groups.TryGetValue(name, out var group) || group is not { State: GroupState.Started, Resources: [var first, ..] })
            return;
        if (CarriesPrimary(group))
            Stop(group, "operator");
        else
            RestartAfterProbes(group, first.Name);
    }

    /// <summary>What does not even start will not do so at the second try: the node is out at once (Pacemaker: start-failure-is-fatal).</summary>
    private void StartFailed(LocalGroup group, GroupResult result)
    {
        var threshold = Declared(group.Name)?.MigrationThreshold ?? 1;
        Count(group, result.Resource ?? "", result.Error ?? "", Math.Max(1, threshold - group.FailCount));
        group.Probe.FailedStart = (result.Resource ?? "", node.Now + Recently);
    }

    private void StopFailed(LocalGroup group, GroupResult result)
    {
        // A restart in place leaves the VIPs before the failed resource open, so the end of the lease must still close them.
        group.StillRuns = group.State == GroupState.Starting && group.Resources.Any(resource => resource.EndsWithLease);
        group.State = GroupState.Blocked;
        group.Error = result.Error;
        group.FenceMe = node.CanBeFenced(node.Self) && !IsUnmanaged(group) && !group.Foreign;
        node.Emit(EventKind.GroupBlocked, EventSeverity.Error,
            ("group", group.Name), ("resource", result.Resource ?? ""), ("reason", result.Error ?? ""));
    }

    /// <summary>The resource that blocked the group has stopped after all, so the stop goes on.</summary>
    public void Unblock(ResourceEnded ended)
    {
        if (!_groups.TryGetValue(ended.Group, out var group) || group.State != GroupState.Blocked || group.Attempt != ended.Attempt)
            return;
        group.FenceMe = false;
        if (group.FailCount == 0)
            group.Error = null;
        Stop(group, "unblocked");
    }

    private void Count(LocalGroup group, string resource, string error, int failures)
    {
        if (group.State == GroupState.Started && node.Now - group.Since >= Backoff.Stable)
            group.Retries = 0;
        var (count, retries) = ((long)group.FailCount + failures, group.Retries);
        if (count >= group.Threshold)
            (count, group.Retries) = (count + retries, 0);
        group.FailCount = (int)Math.Min(Obstacles.StoppedByFailure - 1L, count);
        group.FailedAt = node.Now;
        group.FailedResource = resource;
        group.Error = error;
        node.Changed = true;
        (string, string)[] data = [("group", group.Name), ("resource", resource), ("reason", error)];
        node.Emit(EventKind.GroupFailed, EventSeverity.Error, retries == 0 ? data : [.. data, ("retry", NodeContext.Text(retries))]);
    }

    /// <summary>Forgets a group's failures; a stop that failed is tried again.</summary>
    public void Cleanup(string name)
    {
        if (!_groups.TryGetValue(name, out var group))
            return;
        (group.FailCount, group.Retries) = (0, 0);
        group.Probe.Adopted = null;
        group.Error = null;
        group.FenceMe = false;
        if (group.State == GroupState.Failed)
            group.State = GroupState.Stopped;
        else if (group.State == GroupState.Blocked)
            Stop(group, "cleanup");
        node.Changed = true;
    }

    public void Assume(FailuresKnown known)
    {
        foreach (var report in known.Groups)
        {
            if (report.FailCount == 0 || !_groups.TryGetValue(report.Group, out var group))
                continue;
            (group.FailCount, group.FailedResource, group.FailedAt) = (report.FailCount, report.FailedResource, node.Now);
            node.Changed = true;
        }
    }

    /// <summary>The failures of a resource say nothing of its corrected declaration.</summary>
    private void ForgetFailuresOfChanged(LocalGroup group, Group declared)
    {
        if (group is { FailCount: > 0, FenceMe: false, State: not GroupState.Blocked, Declared: { } before }
            && !RevisionHistory.SameDeclarations(Failed(before), Failed(declared)))
            Cleanup(group.Name);
        group.Declared = declared;

        IEnumerable<Resource> Failed(Group of) => of.Resources.Where(r => group.FailedResource is null || r.Name == group.FailedResource);
    }

    public void ForgetOldFailures()
    {
        foreach (var group in _all)
        {
            if (ForgottenAt(group) <= node.Now)
                Cleanup(group.Name);
        }
    }

    /// <summary>What could not be stopped is not forgotten by time.</summary>
    private Instant ForgottenAt(LocalGroup group) =>
        group.FailCount > 0 && group.State != GroupState.Blocked && Declared(group.Name) is { FailureTimeoutMs: > 0 and var timeout }
            ? group.FailedAt + TimeSpan.FromMilliseconds(timeout)
            : Instant.Never;
}
