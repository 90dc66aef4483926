using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// This node's part in a live migration. The target reports the group as starting before the source lets go of it, so there is no moment
/// in
/// which it may be started elsewhere. The copy arrives paused, and runs only on the source's word that it is complete.
/// </summary>
internal sealed partial class LocalGroups
{
    /// <summary>Follows what the other node of each migration says.</summary>
    public void Migrate(Instant leaseEnd)
    {
        foreach (var group in _all)
        {
            switch (group.Migration.State)
            {
                case MigrationState.None when group is { State: GroupState.Started, Resources: [VmResource] }:
                    Send(group);
                    break;
                case MigrationState.Awaiting:
                    Receive(group, leaseEnd);
                    break;
                case MigrationState.Sending when !IsAwaited(group) && group.MigrationOrder is { Step: MigrationStep.Send }:
                    Take(group, MigrationStep.Abort);
                    break;
                case MigrationState.Sent or MigrationState.Failed when !IsAwaited(group):
                    Say(group, default);
                    break;
            }
        }
    }

    public void Migrated(MigrationResult result)
    {
        var order = result.Order;
        if (result.Error is not null && order.Step is MigrationStep.Send or MigrationStep.Resume)
        {
            node.Emit(EventKind.MigrationFailed, EventSeverity.Warning,
                ("group", order.Group), ("target", order.Step == MigrationStep.Send ? order.Peer : node.Name(node.Self)),
                ("reason", result.Error));
        }

        if (order.Step != MigrationStep.Send || !_groups.TryGetValue(order.Group, out var group)
            || group.Migration.State != MigrationState.Sending)
            return;
        // A restart that was ordered meanwhile boots the machine here again, so then the copy must not run.
        var sent = result.Error is null && group.State != GroupState.Starting;
        Say(group, group.Migration with { State = sent ? MigrationState.Sent : MigrationState.Failed });
        if (sent)
        {
            node.Emit(EventKind.MigrationDone, EventSeverity.Info,
                ("group", group.Name), ("target", order.Peer), ("tookMs", NodeContext.Ms(node.Now - group.MigratesSince)));
        }

        if (result.Error is null && !group.Idle)
            Stop(group, "ordered");
    }

    /// <summary>
    /// For an order that names a node and starts nothing. True: obeyed. False: not yet. Null: it is an order like any other.
    /// </summary>
    private bool? ObeyMigration(LocalGroup group, Order order, Instant leaseEnd)
    {
        if (order.Hash != 0 || order.Target < 0 || Declared(group.Name) is not { } declared
            || LiveMigration.MachineOf(declared.Resources) is not { } machine)
            return null;
        if (order.Target == node.Self)
            return group.Idle && leaseEnd > node.Now && Await(group, declared, machine) ? true : null;
        // The target may not have heard the order yet. If it does not take it up, the coordinator orders a stop.
        return group.State == GroupState.Started && node.Peer(order.Target).WordOf(group.Name) is null
            or { State: GroupState.Stopped or GroupState.Failed } or { Migration.State: MigrationState.Awaiting }
                ? false
                : null;
    }

    private bool Await(LocalGroup group, Group declared, VmResource machine)
    {
        var holds = GroupHash.Of(declared.Resources);
        var source = FirstUp(group, word => word.State == GroupState.Started && word.Hash == holds);
        if (source < 0 || Holds(declared) || Running >= HeartbeatCodec.MaxGroups)
            return false;
        _held = null;
        Retry(group);
        (group.State, group.Resources, group.Since, group.Error) = (GroupState.Starting, declared.Resources, node.Now, null);
        (group.MigrationPeer, group.MigrationOrder) =
            (source, new MigrateGroup(group.Name, machine, MigrationStep.Resume, node.Name(source)));
        Say(group, new MigrationEntry(MigrationState.Awaiting, unchecked((uint)node.Incarnation + ++group.Attempt)));
        return true;
    }

    private void Send(LocalGroup group)
    {
        var target = FirstUp(group, word => word.Migration.State == MigrationState.Awaiting);
        if (target < 0)
            return;
        var word = node.Peer(target).WordOf(group.Name)!.Value;
        group.MigrationPeer = target;
        if (word.Hash != group.Word.Hash || LiveMigration.MachineOf(Declared(group.Name)?.Resources ?? []) is not { } machine)
        {
            Say(group, word.Migration with { State = MigrationState.Failed });
            return;
        }

        Say(group, word.Migration with { State = MigrationState.Sending });
        (group.MigrationOrder, group.MigratesSince) =
            (new MigrateGroup(group.Name, machine, MigrationStep.Send, node.Name(target)), node.Now);
        node.Emit(EventKind.MigrationStarted, EventSeverity.Info, ("group", group.Name), ("target", node.Name(target)));
        Take(group, MigrationStep.Send);
    }

    private void Receive(LocalGroup group, Instant leaseEnd)
    {
        var source = node.Peer(group.MigrationPeer).WordOf(group.Name) ?? default;
        var state = source.Migration.Ticket == group.Migration.Ticket ? source.Migration.State : MigrationState.None;
        if (leaseEnd > node.Now && state == MigrationState.Sent && Declared(group.Name) is { } declared && !Holds(declared))
        {
            Take(group, MigrationStep.Resume);
            Say(group, default);
            Begin(group, declared with { Resources = group.Resources }, leaseEnd);
        }
        else if (leaseEnd <= node.Now || !node.Up.Contains(group.MigrationPeer)
            || !(state == MigrationState.Sending || (state == MigrationState.None && source.State == GroupState.Started)))
        {
            StopsAwaiting(group);
        }
    }

    /// <summary>True if the group only waited for a copy. That never ran here, so no stop has to be proven.</summary>
    private bool StopsAwaiting(LocalGroup group)
    {
        if (group.Migration.State != MigrationState.Awaiting)
            return false;
        Take(group, MigrationStep.Discard);
        Say(group, default);
        (group.State, _held) = (GroupState.Stopped, null);
        if (Declared(group.Name) is null)
            Remove(group.Name);
        ReleaseStops();
        return true;
    }

    private bool IsAwaited(LocalGroup group) => node.Up.Contains(group.MigrationPeer)
        && node.Peer(group.MigrationPeer).WordOf(group.Name)?.Migration == group.Migration with { State = MigrationState.Awaiting };

    private int FirstUp(LocalGroup group, Func<GroupEntry, bool> says)
    {
        foreach (var other in node.Up)
        {
            if (node.Peer(other).WordOf(group.Name) is { } word && says(word))
                return other;
        }

        return -1;
    }

    private void Take(LocalGroup group, MigrationStep step) =>
        node.Effects.Add(group.MigrationOrder = group.MigrationOrder! with { Step = step });

    private void Say(LocalGroup group, MigrationEntry word) => (group.Migration, node.Changed) = (word, true);
}
