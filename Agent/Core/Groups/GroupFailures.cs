using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Counts failures, applies each resource's <c>onFail</c> without an order, and clears failures again.</summary>
internal sealed class GroupFailures(
    StepContext step, ClusterConfig cluster, LocalNode self, LocalGroups groups, GroupControl control, GroupRestarts restarts)
{
    /// <summary>When the next failure timeout expires.</summary>
    public Instant NextDeadline
    {
        get
        {
            var next = Instant.Never;
            foreach (var group in groups.All)
                next = Instant.Min(next, ExpiresAt(group));
            return next;
        }
    }

    public void Take(GroupFailure failure)
    {
        if (groups.Find(failure.Group) is not { } group || cluster.Group(group.Name) is not { } declared)
            return;
        if (group.Hold is not null)
        {
            if (failure.IsStrayPrimary)
                control.Stop(group, group.Hold.Reason);
            return;
        }

        var isUntouched = group.Resources.Take(group.Untouched).Any(resource => resource.Name == failure.Resource);
        if (group.Phase is GroupPhase.Running || (isUntouched && group.Phase is GroupPhase.Blocked { Part: BlockedPart.End }))
            Apply(group, declared, failure);
        else if (isUntouched && group.Phase is GroupPhase.Changing)
            group.DeferFailure(failure);
    }

    private void Apply(LocalGroup group, Group declared, GroupFailure failure)
    {
        var failed = declared.Resources.FirstOrDefault(r => r.Name == failure.Resource);
        var action = failed?.OnFail ?? FailureAction.Restart;
        var (record, unmanaged) = (group.Failures, groups.IsUnmanaged(group));
        var failures = failure.NeedsAnotherNode && !unmanaged ? Math.Max(1, record.Threshold - record.Count) : 1;
        Count(group, failure.Resource, failure.Error, action == FailureAction.Ignore ? 0 : failures);
        record.HasCrashed = action == FailureAction.Restart && !failure.NeedsAnotherNode && failed is { EndsWithLease: false };
        if (action == FailureAction.Ignore || unmanaged)
            return;
        switch (action)
        {
            case FailureAction.Restart
                when record.Count < declared.MigrationThreshold && group.Phase is GroupPhase.Running && restarts.CanMend(group, failure):
                step.Emit(EventKind.GroupRestarting, EventSeverity.Warning, ("group", group.Name), ("resource", failure.Resource),
                    ("failures", EventField.Number(record.Count)), ("threshold", EventField.Number(declared.MigrationThreshold)));
                restarts.Restart(group, failure.Resource);
                return;
            case FailureAction.Block:
                group.Block();
                step.Emit(EventKind.GroupBlocked, EventSeverity.Error,
                    ("group", group.Name), ("resource", failure.Resource), ("reason", Sentence.Text(failure.Error)));
                return;
            case FailureAction.Stop:
                record.StopEverywhere();
                break;
            case FailureAction.Fence:
                record.FenceMe = true;
                break;
            case FailureAction.Standby when !self.StandbyRequested:
                self.StandbyRequested = true;
                self.StandbyCause = failed;
                step.Emit(EventKind.StandbySet, EventSeverity.Warning, ("by", failure.Resource));
                break;
        }

        control.Stop(group, StopReason.Failed);
    }

    public void Take(FailuresKnown known)
    {
        var declared = cluster.Topology.Groups.SelectMany(group => group.Resources);
        self.StandbyCause = declared.FirstOrDefault(resource => resource.Name == known.StandbyResource);
        foreach (var report in known.Groups)
        {
            if (report.FailCount == 0 || groups.Find(report.Group) is not { } group)
                continue;
            group.Failures.Restore(report.FailCount, report.FailedResource, step.Now);
            step.Changed = true;
        }
    }

    public void Take(CleanupRequested cleanup)
    {
        if (!cleanup.KeepsYield)
            groups.Find(cleanup.Group)?.Failures.Yield = null;
        Cleanup(cleanup.Group);
    }

    /// <summary>A failed start reaches the migration threshold at once, as with Pacemaker's start-failure-is-fatal.</summary>
    public void CountFailedStart(LocalGroup group, string resource, Sentence error)
    {
        var threshold = cluster.Group(group.Name)?.MigrationThreshold ?? 1;
        Count(group, resource, error, Math.Max(1, threshold - group.Failures.Count));
        group.Probe.FailedStart = (resource, step.Now + GroupProbes.Recently);
    }

    /// <summary>Clears a group's failures, and retries a stop that failed.</summary>
    public void Cleanup(string name)
    {
        if (groups.Find(name) is not { } group)
            return;
        group.Failures.Clear();
        group.Probe.Adopted = null;
        group.RetryAppendAt(step.Now);
        if (group.State == GroupState.Failed)
            group.Reset();
        else if (group.State == GroupState.Blocked)
            control.Unblock(group, StopReason.Cleanup);
        step.Changed = true;
    }

    /// <summary>A revision that alters or removes the failed resource, as an undo does, ends the standby that its failure set.</summary>
    public void EndCorrectedStandby()
    {
        var declared = cluster.Topology.Groups.SelectMany(group => group.Resources);
        if (self.StandbyCause is not { } cause || declared.Any(resource => RevisionHistory.SameDeclarations([resource], [cause])))
            return;
        self.StandbyRequested = false;
        self.StandbyCause = null;
        step.Emit(EventKind.StandbyCleared, EventSeverity.Info, ("by", cause.Name));
    }

    public void ClearExpired()
    {
        foreach (var group in groups.All)
        {
            if (ExpiresAt(group) <= step.Now)
                Cleanup(group.Name);
        }
    }

    /// <param name="retries">How many retries in a row led to this failure.</param>
    public void Log(LocalGroup group, string resource, Sentence error, int retries)
    {
        (string, string)[] data = [("group", group.Name), ("resource", resource), ("reason", Sentence.Text(error))];
        step.Emit(EventKind.GroupFailed, EventSeverity.Error, retries == 0 ? data : [.. data, ("retry", EventField.Number(retries))]);
    }

    private void Count(LocalGroup group, string resource, Sentence error, int failures)
    {
        var wasStable = group.State == GroupState.Started && step.Now - group.Since >= Backoff.Stable;
        var retries = group.Failures.Add(failures, resource, error, wasStable, step.Now);
        group.Failures.HasCrashed = false;
        step.Changed = true;
        Log(group, resource, error, retries);
    }

    /// <summary>The failures of a blocked group do not expire.</summary>
    private Instant ExpiresAt(LocalGroup group) =>
        group is { Failures.Count: > 0, State: not GroupState.Blocked } && cluster.Group(group.Name)?.FailureTimeoutMs is > 0 and var ms
            ? group.Failures.At + TimeSpan.FromMilliseconds((long)ms)
            : Instant.Never;
}
