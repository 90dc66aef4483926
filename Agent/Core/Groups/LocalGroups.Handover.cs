using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>From one process of this agent to the next.</summary>
internal sealed partial class LocalGroups
{
    private bool _unstopped;

    /// <summary>Null while something is being started or stopped: what the next process would find is not known.</summary>
    public IReadOnlyList<GroupHandover>? HandOver()
    {
        var groups = new List<GroupHandover>(All.Count);
        foreach (var group in All)
        {
            if ((!group.Idle && group.State != GroupState.Started) || IsIncomplete(group) || group.Migration != default
                || group.HeldRestart is not null)
                return null;
            groups.Add(new GroupHandover(group.Name, group.State, group.Attempt, group.Obeyed.Term,
                group.Obeyed.Number, group.FailCount, group.FailedAt, group.Error)
            {
                Eligibility = group.Eligibility,
            });
        }

        return groups;
    }

    /// <summary>
    /// Services that an earlier life of this agent left running count from the first word on: nobody starts them elsewhere. What else such a
    /// group is made of starts with the next order.
    /// </summary>
    public void Find(IReadOnlyList<string> leftRunning)
    {
        foreach (var name in leftRunning)
        {
            if (Declared(name) is not { } declared)
                continue;
            var group = Get(name);
            group.Resources = declared.Resources;
            group.Since = node.Now;
            group.LeftRunning = declared.Resources.Any(resource => resource.EndsWithLease);
            group.State = group.LeftRunning ? GroupState.Starting : GroupState.Started;
        }
    }

    /// <summary>These count as stopping from the first report on, so they start nowhere else until they have stopped.</summary>
    public void Find(IReadOnlyList<UnstoppedGroup> unstopped)
    {
        foreach (var (name, foreign) in unstopped)
        {
            if (Declared(name) is not { } declared)
                continue;
            var group = Get(name);
            (group.Resources, group.Since, group.Foreign) = (declared.Resources, node.Now, foreign);
            (group.State, group.StopHeldBack) = (GroupState.Stopping, "left-over");
            _unstopped = true;
        }
    }

    /// <summary>In the first step: the constructor cannot have effects.</summary>
    public void StopUnstopped()
    {
        if (_unstopped)
            ReleaseStops();
        _unstopped = false;
    }

    /// <summary>Something may run that outlives the lease, and no agent has started any of it.</summary>
    public bool OnlyForeignRuns => AnyOutlivesLease && Array.TrueForAll(_all, group => group.Idle || group.Foreign);

    public void TakeOver(IReadOnlyList<GroupHandover> groups)
    {
        foreach (var group in groups)
        {
            var local = Get(group.Group);
            local.State = group.State;
            local.Attempt = group.Attempt;
            local.Obeyed = (group.ObeyedTerm, group.ObeyedNumber);
            local.FailCount = group.FailCount;
            local.FailedAt = group.FailedAt;
            local.Error = group.Error;
            local.Eligibility = group.Eligibility;
            local.Notified = group.State == GroupState.Started ? NotifyEvent.Start : null;
            local.Resources = Declared(group.Group)?.Resources ?? []; // else it would have been stopped by now
        }
    }
}
