using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>The groups that one process of the agent leaves to the next, in a planned restart or after a crash.</summary>
internal sealed class InheritedGroups(StepContext step, ClusterConfig cluster, LocalGroups groups, GroupControl control)
{
    private bool _hasUnissuedStops;

    /// <summary>Null while a group is in transition or differs from its declaration: the next process could not know what runs.</summary>
    public IReadOnlyList<GroupHandover>? HandOver()
    {
        var handovers = new List<GroupHandover>(groups.All.Length);
        foreach (var group in groups.All)
        {
            if ((!group.Idle && group.State != GroupState.Started) || groups.IsIncomplete(group) || group.Migration.Report != default
                || group is { DeferredRestart: not null } or { Established.FailedAppend: not null } or { DeferredEdit: not null })
                return null;
            handovers.Add(new GroupHandover(group.Name, group.State, group.Attempt, group.Obeyed.Term,
                group.Obeyed.Number, group.Failures.Count, group.Failures.At, Sentence.TextOrNull(group.Failures.Error))
            {
                Eligibility = group.Eligibility,
            });
        }

        return handovers;
    }

    /// <summary>A started group has its declared resources; otherwise the previous process would have stopped it.</summary>
    public void TakeOver(IReadOnlyList<GroupHandover> handovers)
    {
        foreach (var handover in handovers)
            groups.Get(handover.Group).InitFrom(handover, cluster.Group(handover.Group)?.Resources ?? []);
    }

    /// <summary>These count as running from the first heartbeat on, so nobody starts them elsewhere.</summary>
    public void AdoptRunning(IReadOnlyList<string> leftRunning)
    {
        foreach (var name in leftRunning)
        {
            if (cluster.Group(name) is { } declared)
                groups.Get(name).InitRunning(declared.Resources, step.Now);
        }
    }

    /// <summary>These count as stopping from the first heartbeat on, so they start nowhere else until they have stopped.</summary>
    public void AdoptUnknown(IReadOnlyList<UnstoppedGroup> unstopped)
    {
        foreach (var (name, foreign) in unstopped)
        {
            if (cluster.Group(name) is not { } declared)
                continue;
            groups.Get(name).InitUnknown(declared.Resources, foreign, step.Now);
            _hasUnissuedStops = true;
        }
    }

    /// <summary>In the first step, because the constructor cannot have effects.</summary>
    public void StopUnknown()
    {
        if (_hasUnissuedStops)
            control.IssueStops();
        _hasUnissuedStops = false;
    }
}
