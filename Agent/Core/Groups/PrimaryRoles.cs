using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// What this node's groups mean for the database primaries in them. Standbys replicate through the group's VIP, so a primary without it
/// must neither blame them for their silence, nor outrank them by writes that it could not send.
/// </summary>
internal sealed class PrimaryRoles(ClusterConfig cluster, LocalGroups groups, CarrierLosses carriers, Successors successors)
{
    /// <summary>By group: the resource at which its start has failed, until the result of that start.</summary>
    private readonly Dictionary<string, string> _abandoned = new(StringComparer.Ordinal);

    public void Take(StartAbandoned start) => _abandoned[start.Group] = start.Resource;

    public void Take(GroupResult result) => _abandoned.Remove(result.Group);

    /// <summary>By the name of the clone. It leaves out those whose group is in order.</summary>
    public Dictionary<string, RoleTrouble> Troubles()
    {
        var troubles = new Dictionary<string, RoleTrouble>(StringComparer.Ordinal);
        foreach (var group in groups.All)
        {
            if (group.Declared is not { } declared)
                continue;
            foreach (var role in declared.Resources.OfType<PrimaryResource>().Where(one => one.IsCoordinatedIn(cluster.Topology.Groups)))
            {
                if (MustYield(group, declared, role))
                    troubles[role.Of] = RoleTrouble.Yields;
                else if (group.Phase is GroupPhase.Failed && successors.AnyStarts(declared))
                    troubles[role.Of] = RoleTrouble.StartsElsewhere;
                else if (HasLostVip(group, declared))
                    troubles[role.Of] = RoleTrouble.LostVip;
            }
        }

        return troubles;
    }

    /// <summary>
    /// A failure of the role itself is left to the copy's recovery, which keeps the rows that no standby has. An asynchronous primary
    /// gives those up only if its VIP cannot run here.
    /// </summary>
    private bool MustYield(LocalGroup group, Group declared, PrimaryResource role)
    {
        if (FailedResourceOf(group) is not { } failed)
            return false;
        var lacksVip = carriers.HasFailed(declared) || declared.Resources.Any(one => one is IpResource && one.Name == failed);
        var lacksService = failed != role.Name && successors.IsSynchronous(declared);
        return (lacksVip || lacksService) && successors.AnyFor(declared);
    }

    /// <summary>Null: the group is not leaving this node for a failure.</summary>
    private string? FailedResourceOf(LocalGroup group)
    {
        var failures = group.Failures;
        var hasFailed = failures.Count >= failures.Threshold && !failures.StopsEverywhere;
        return hasFailed && group.Phase is GroupPhase.Stopping ? failures.Resource : _abandoned.GetValueOrDefault(group.Name);
    }

    private bool HasLostVip(LocalGroup group, Group declared) =>
        IsInterrupted(group) || _abandoned.ContainsKey(group.Name) || carriers.IsCutOff(declared);

    /// <summary>A start or restart of the role does not count, because a service between the role and the VIP may need commits.</summary>
    private static bool IsInterrupted(LocalGroup group)
    {
        if (group.Phase is not GroupPhase.Changing { Change: GroupChange.Restart restart })
        {
            return group.Phase is GroupPhase.Stopping { Deferred: null } or GroupPhase.LeftRunning
                or GroupPhase.Changing { Change: GroupChange.Resume };
        }

        var restarting = group.Resources.Skip(restart.From).ToList();
        return restarting.Exists(resource => resource is IpResource) && !restarting.Exists(resource => resource is PrimaryResource);
    }
}
