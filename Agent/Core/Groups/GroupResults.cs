using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Takes the driver's results of starts and stops.</summary>
internal sealed class GroupResults(
    StepContext step, ClusterConfig cluster, LocalGroups groups, GroupControl control, GroupFailures failures, GroupRevisions revisions)
{
    public void Take(GroupResult result)
    {
        if (groups.Find(result.Group) is { Phase: GroupPhase.LeftRunning, Hold: { } hold } held && held.Attempt == result.Attempt)
        {
            CompleteHold(held, hold, result);
            return;
        }

        if (groups.Find(result.Group) is not { Phase: GroupPhase.Changing or GroupPhase.Stopping } group
            || group.Attempt != result.Attempt)
            return;
        groups.InvalidateConflicts();
        var took = EventField.Ms(step.Now - group.Since);
        var failedMeanwhile = (group.Phase as GroupPhase.Changing)?.FailedMeanwhile;
        step.Changed = true;
        switch (result.State)
        {
            case GroupState.Started when group.State == GroupState.Starting:
                CompleteStart(group, result, took);
                break;
            case GroupState.Stopped:
                group.CompleteStop();
                step.Emit(EventKind.GroupStopped, EventSeverity.Info, ("group", group.Name), ("tookMs", took));
                groups.RemoveIfUndeclared(group);
                break;
            case GroupState.Failed when group.State == GroupState.Starting:
                group.FailStart();
                failures.CountFailedStart(group, result.Resource ?? "", result.Error ?? Sentence.Verbatim(""));
                break;
            default:
                group.FailStop(result.Error, result.Running);
                group.Failures.FenceMe = cluster.CanBeFenced(cluster.Self) && !groups.IsUnmanaged(group)
                    && group.Phase is GroupPhase.Blocked { Foreign: false, Part: not BlockedPart.End };
                step.Emit(EventKind.GroupBlocked, EventSeverity.Error,
                    ("group", group.Name), ("resource", result.Resource ?? ""), ("reason", Sentence.TextOrNull(result.Error) ?? ""));
                break;
        }

        if (failedMeanwhile is not null)
            failures.Take(failedMeanwhile);
        control.IssueStops();
    }

    /// <summary>The resource that blocked the group has stopped after all, so the stop continues.</summary>
    public void Take(ResourceEnded ended)
    {
        if (groups.Find(ended.Group) is not { State: GroupState.Blocked } group || group.Attempt != ended.Attempt)
            return;
        group.Failures.FenceMe = false;
        if (group.Failures.Count == 0)
            group.Failures.Error = null;
        control.Unblock(group, StopReason.Unblocked);
    }

    private void CompleteHold(LocalGroup group, GroupHold hold, GroupResult result)
    {
        if (result.State == GroupState.Starting)
            group.Hold = hold with { IsOffNetwork = true };
        else
            control.Stop(group, hold.Reason);
    }

    private void CompleteStart(LocalGroup group, GroupResult result, string took)
    {
        if (result is not { Resource: { } resource, Error: { } error })
        {
            group.CompleteStart(result.Running);
            step.Emit(EventKind.GroupStarted, EventSeverity.Info, ("group", group.Name), ("tookMs", took));
            revisions.Follow(group); // an edit of VIPs takes several changes, and waits for one that is under way
            return;
        }

        var retries = group.Established.FailedAppend is { } last && last.Resource == resource ? last.Count : 0;
        group.CompleteStart(result.Running, new AppendFailure(resource, error, retries + 1, step.Now));
        failures.Log(group, resource, error, retries);
        revisions.Follow(group); // a revision may have changed the resource's timeouts during this start
    }
}
