using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Obeys the coordinator of the accepted view. An order counts only if its term and number are above those of the last one obeyed, and a
/// start needs a lease that rests on grants given in that view.
/// </summary>
internal sealed class OrderFollower(
    StepContext step, ClusterConfig cluster, LocalGroups groups, GroupControl control, GroupMigrations migrations, FormerVips formerVips,
    Clones clones)
{
    /// <summary>False if an order cannot be obeyed yet. The next evaluation tries again.</summary>
    public bool Obey(ImmutableArray<Order> orders, OrderContext context)
    {
        var (all, term) = (true, context.Term);
        foreach (var order in orders)
        {
            if (groups.Find(order.Group) is not { } group || !IsNewer(term, order.Number, group.Obeyed))
                continue;
            if (migrations.Obey(group, order, context.LeaseEnd)
                ?? (order.Target == cluster.Self ? TryRun(group, order.Hash, context) : Stop(group)))
            {
                group.Obeyed = (term, order.Number);
                step.Changed = true;
            }
            else
            {
                all = false;
            }
        }

        return all;
    }

    private static bool IsNewer(ulong term, uint number, (ulong Term, uint Number) obeyed) =>
        term > obeyed.Term || (term == obeyed.Term && number > obeyed.Number);

    private bool TryRun(LocalGroup group, uint hash, OrderContext context)
    {
        var (leaseEnd, leaseEndInView) = (context.LeaseEnd, context.LeaseEndInView);
        var hasLease = leaseEndInView > step.Now && leaseEnd > step.Now;
        switch (group.State)
        {
            case GroupState.Started when hash != 0 && groups.IsIncomplete(group) && cluster.Group(group.Name) is { } longer
                && hash == GroupHash.Of(longer.Resources):
                return hasLease && control.TryStart(group, longer, leaseEnd);
            case GroupState.Started:
                step.Effects.Add(new AnnounceGroup(group.Name));
                return true;
            case GroupState.Starting when group.Phase is not GroupPhase.LeftRunning:
                return true;
            case GroupState.Stopped or GroupState.Failed or GroupState.Starting when hasLease && cluster.Group(group.Name) is { } declared:
                // In the coordinator's revision, the same name may stand for other resources.
                return GroupHash.Of(declared.Resources) == hash && MayResume(group, declared, context) && clones.MakeRoom(group.Name)
                    && control.TryStart(group, FirstStep(group, declared), leaseEnd);
            default:
                return false;
        }
    }

    private bool MayResume(LocalGroup group, Group declared, OrderContext context)
    {
        if (group.Hold is { IsOffNetwork: false } || group.AwaitsViewAfter(context.Term))
            return false;
        return !group.ResumesUnedited || formerVips.AreFree(group, declared, context.PossibleHolders);
    }

    /// <summary>What a start order starts. The coordinator appends the rest, whose failure then stops nothing.</summary>
    private static Group FirstStep(LocalGroup group, Group declared)
    {
        if (group.ResumesUnedited)
            return declared with { Resources = group.Resources };
        // A service that was left running must stay part of the group.
        return group.ProvenCount is { } count && (group.Idle || declared.Resources.Skip(count).All(resource => resource.EndsWithLease))
            ? declared with { Resources = [.. declared.Resources.Take(count)] }
            : declared;
    }

    private bool Stop(LocalGroup group)
    {
        if (!group.Idle)
            control.Stop(group, StopReason.Ordered);
        return true;
    }
}
