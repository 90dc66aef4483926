using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>The latest results of this node's conditions, by group.</summary>
internal sealed class GroupEligibility(StepContext step, LocalGroups groups, GroupFailures failures)
{
    private IReadOnlyDictionary<string, Eligibility>? _latest;

    /// <summary>The driver has reported the conditions at least once.</summary>
    public bool IsKnown => _latest is not null;

    public Eligibility Of(string group) => _latest?.GetValueOrDefault(group) ?? default;

    /// <summary>When the host has again what it lacked, the failures that this caused are cleared.</summary>
    public void Take(ConditionsChanged conditions)
    {
        _latest = conditions.Groups;
        foreach (var group in groups.All)
        {
            var (wasUnready, before, now) = (group.IsUnready, group.Conditions, Of(group.Name));
            if (before == now)
                continue;
            group.Conditions = now;
            step.Changed = true;
            if (before.State != EligibilityState.Unready || (now.State == before.State && (group.IsUnready || !wasUnready)))
                continue;
            group.HostReadyAgainAt = step.Now;
            if ((group.Idle || group.State == GroupState.Stopping) && group.Failures is { FenceMe: false, StopsEverywhere: false })
                failures.Cleanup(group.Name);
        }
    }
}
