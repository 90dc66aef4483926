using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Live migration. The coordinator names the target with an order that starts nothing, and the two nodes do the rest. If the target
/// does not take it up, or gives up, the group is stopped and started as any other.
/// </summary>
internal sealed partial class Coordinator
{
    /// <summary>
    /// A migration that has begun runs to its end, whatever the plan says by now: a stop would catch the guest half way.
    /// </summary>
    private Wait? MigrationUnderWay(Group group, Desk desk, Standing standing)
    {
        if (group.Resources is not [VmResource])
            return null;
        var (target, source) = (-1, -1);
        foreach (var runner in standing.Running)
        {
            var word = WordAt(runner, group.Name);
            if (word.Migration.State == MigrationState.Awaiting)
                target = runner;
            else if (word is { Migration.State: MigrationState.Sending or MigrationState.Sent, State: not GroupState.Blocked })
                source = runner;
        }

        if (target >= 0)
            Give(group, desk, target, standing, starts: false); // a new view has no order yet, and an older source needs one
        return target >= 0 ? new Wait("migration", node.Name(target))
            : source >= 0 ? new Wait("stop-elsewhere", node.Name(source))
            : null;
    }

    /// <summary>For a group that is to leave its node. Null: it has to be stopped.</summary>
    private Wait? Migrate(Group group, Desk desk, Standing standing, List<Standing> needed)
    {
        var (source, target) = (standing.Keeper, standing.Target);
        if (LiveMigration.MachineOf(group.Resources) is null || standing.Running.Count != 1 || target < 0 || target == source
            || (desk.Given && desk.Target != source) // it was tried, or the stop is ordered
            || !needed.TrueForAll(other => other.Started))
            return null;
        var word = WordAt(source, group.Name);
        if (word.State == GroupState.Starting)
            return new Wait("start", node.Name(source));
        if (word.State != GroupState.Started || word.Hash != desk.Holds(group))
            return null;
        // The guest loses nothing while the target gets ready. But two groups that swap places would wait for each other.
        if (HeldElsewhere(group, target) is { } wait)
            return wait.For == "dependency" ? wait : null;
        if (WordAt(target, group.Name).Eligibility.State == EligibilityState.Pending)
            return new Wait("conditions", node.Name(target));
        Give(group, desk, target, standing, starts: false);
        return new Wait("migration", node.Name(target));
    }
}
