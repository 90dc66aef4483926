using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Follows this node's role in each group that has notify hooks, and asks for the hooks when it changes.</summary>
internal sealed class Notifications(
    StepContext step, ClusterConfig cluster, PeerTable peers, LocalGroups groups, GroupEligibility eligibility, NodeHandover? handover)
{
    /// <summary>Groups that were idle in the process that this one replaces, which has run their hooks already.</summary>
    private readonly HashSet<string> _inherited = new(
        handover?.Groups.Where(group => group.State != GroupState.Started).Select(group => group.Group) ?? [], StringComparer.Ordinal);

    /// <summary>Groups that run here and, after a split, on a peer too.</summary>
    private readonly HashSet<string> _contested = new(StringComparer.Ordinal);

    public void Advance()
    {
        var declared = cluster.Topology.Groups;
        for (var i = 0; i < declared.Count; i++)
        {
            if (declared[i] is not { Notify.Count: > 0 } group)
                continue;
            var local = groups.Get(group.Name);
            // The other owner's hooks may have run last, and pointed something outside the cluster at it.
            if (HasOutlastedRival(group, local))
                local.Notified = null;
            // After a start that was given up, the stop hooks have to undo what its hooks did.
            if (Role(group, local) is not { } role || (role == local.Notified && !local.RanAwaitedHooks))
                continue;
            if (!_inherited.Remove(group.Name) || role == NotifyEvent.Start)
                step.Effects.Add(new NotifyGroup(group.Name, role) { SkipsAwaited = local.RanAwaitedHooks });
            (local.Notified, local.RanAwaitedHooks) = (role, false);
        }
    }

    private bool HasOutlastedRival(Group group, LocalGroup local)
    {
        // With a majority, a second owner is only an outdated report.
        if (local.State != GroupState.Started || cluster.Topology.Quorum.Policy is not (QuorumPolicy.TwoNode or QuorumPolicy.Ping)
            || group.OnEveryMember)
        {
            _contested.Remove(group.Name);
            return false;
        }

        var isAlone = true;
        foreach (var other in peers.Up)
        {
            var report = peers[other].ReportOf(group.Name);
            if (report is { State: GroupState.Started })
                _contested.Add(group.Name);
            isAlone &= report is not { State: GroupState.Started or GroupState.Stopping };
        }

        return isAlone && _contested.Remove(group.Name);
    }

    /// <summary>Null while that is open: a start or stop is under way, or the conditions have no result yet.</summary>
    private NotifyEvent? Role(Group group, LocalGroup local)
    {
        if (local.State == GroupState.Started)
            return NotifyEvent.Start;
        if (local.State == GroupState.Blocked)
            return NotifyEvent.Fault;
        if (!local.Idle || !eligibility.IsKnown || local.Eligibility.State == EligibilityState.Pending)
            return null;
        return local.Eligibility.RulesOut || local.Failures.Count >= Backoff.Threshold(group) ? NotifyEvent.Fault : NotifyEvent.Stop;
    }
}
