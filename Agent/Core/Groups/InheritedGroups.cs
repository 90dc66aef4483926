using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>The groups that one process of the agent leaves to the next, in a planned restart or after a crash.</summary>
internal sealed class InheritedGroups(
    StepContext step, ClusterConfig cluster, LocalGroups groups, GroupControl control, GroupRevisions revisions)
{
    private readonly List<LocalGroup> _adopted = [];
    private bool _hasUnissuedStops;

    /// <summary>Null while a group is in transition: the next process could not know what runs.</summary>
    public IReadOnlyList<GroupHandover>? HandOver()
    {
        var handovers = new List<GroupHandover>(groups.All.Length);
        foreach (var group in groups.All)
        {
            if ((!group.Idle && group.State != GroupState.Started) || group.Migration.Report != default
                || group.DeferredRestart is not null || group.Hold is not null)
                return null;
            var differs = groups.IsIncomplete(group) || group is { Established.FailedAppend: not null } or { DeferredEdit: not null };
            // Where the declaration is what runs, it has the newer timeouts.
            var runs = !differs && cluster.Group(group.Name) is { } declared ? declared.Resources
                : [.. group.Resources.Take(group.Established.Count)];
            handovers.Add(new GroupHandover(group.Name, group.State, group.Attempt, group.Obeyed.Term,
                group.Obeyed.Number, group.Failures.Count, group.Failures.At, Sentence.TextOrNull(group.Failures.Error))
            {
                Eligibility = group.Conditions,
                RunsAs = group.Idle ? null : new Group { Name = group.Name, Resources = runs },
            });
        }

        return handovers;
    }

    public void TakeOver(IReadOnlyList<GroupHandover> handovers)
    {
        foreach (var handover in handovers)
        {
            var group = groups.Get(handover.Group);
            group.InitFrom(handover, (handover.RunsAs ?? cluster.Group(handover.Group))?.Resources ?? []);
            if (group.Idle)
                groups.RemoveIfUndeclared(group);
            else
                _adopted.Add(group);
        }
    }

    /// <summary>These count as running from the first heartbeat on, so nobody starts them elsewhere.</summary>
    public void AdoptRunning(NodeStart start)
    {
        foreach (var name in start.LeftRunning)
        {
            if (cluster.Group(name) is not { } declared)
                continue;
            var unedited = start.Unedited.FirstOrDefault(group => group.Name == name);
            groups.Get(name).InitRunning((unedited ?? declared).Resources, step.Now);
            if (unedited is not null)
                _adopted.Add(groups.Get(name));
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

    /// <summary>Applies the revision and stops unknown groups. In the first step, because the constructor cannot have effects.</summary>
    public void Reconcile()
    {
        foreach (var group in _adopted)
            revisions.Follow(group);
        _adopted.Clear();
        if (_hasUnissuedStops)
            control.IssueStops();
        _hasUnissuedStops = false;
    }
}
