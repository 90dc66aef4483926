using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// This node's part in live migrations. The target reports the group as starting before the source releases it, so no coordinator ever
/// finds it stopped everywhere. The copy arrives paused, and runs only once the source reports that it is complete.
/// </summary>
internal sealed class GroupMigrations(
    StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, LocalGroups groups, GroupControl control)
{
    /// <summary>Reacts to the report of the other node of each migration.</summary>
    public void Advance(Instant leaseEnd)
    {
        foreach (var group in groups.All)
        {
            switch (group.Migration.State)
            {
                case MigrationState.None when group is { State: GroupState.Started, Resources: [VmResource] }:
                    SendIfAwaited(group);
                    break;
                case MigrationState.Awaiting:
                    Receive(group, leaseEnd);
                    break;
                case MigrationState.Sending when !IsAwaited(group) && !group.Migration.IsAborting:
                    step.Effects.Add(group.Migration.Abort());
                    break;
                case MigrationState.Sent or MigrationState.Failed when !IsAwaited(group):
                    group.Migration.Forget();
                    step.Changed = true;
                    break;
            }
        }
    }

    public void Take(MigrationResult result)
    {
        var order = result.Order;
        if (result.Error is not null && order.Step is MigrationStep.Send or MigrationStep.Resume)
        {
            step.Emit(EventKind.MigrationFailed, EventSeverity.Warning,
                ("group", order.Group), ("target", order.Step == MigrationStep.Send ? order.Peer : cluster.Name(cluster.Self)),
                ("reason", Sentence.Text(result.Error)));
        }

        if (order.Step != MigrationStep.Send || groups.Find(order.Group) is not { Migration.State: MigrationState.Sending } group)
            return;
        // A restart that was ordered meanwhile boots the machine here again, so then the copy must not run.
        var sent = result.Error is null && group.State != GroupState.Starting;
        group.Migration.EndSend(sent);
        step.Changed = true;
        if (sent)
        {
            step.Emit(EventKind.MigrationDone, EventSeverity.Info,
                ("group", group.Name), ("target", order.Peer), ("tookMs", EventField.Ms(step.Now - group.Migration.Since)));
        }

        if (result.Error is null && !group.Idle)
            control.Stop(group, StopReason.Ordered);
    }

    /// <summary>For an order that names a node and starts nothing. True: obeyed. False: not yet. Null: it is no migration.</summary>
    public bool? Obey(LocalGroup group, Order order, Instant leaseEnd)
    {
        if (order.Hash != 0 || order.Target < 0 || cluster.Group(group.Name) is not { } declared
            || LiveMigration.MachineOf(declared.Resources) is not { } machine)
            return null;
        if (order.Target == cluster.Self)
            return group.Idle && leaseEnd > step.Now && TryAwait(group, declared, machine) ? true : null;
        // The target may not have received the order yet. If it declines, the coordinator orders a stop.
        return group.State == GroupState.Started
            && peers[order.Target].ReportOf(group.Name) is null or { Idle: true } or { Migration.State: MigrationState.Awaiting }
                ? false
                : null;
    }

    private bool TryAwait(LocalGroup group, Group declared, VmResource machine)
    {
        var hash = GroupHash.Of(declared.Resources);
        var source = peers.FirstReporting(group.Name, report => report.State == GroupState.Started && report.Hash == hash);
        if (source < 0 || groups.Conflicts(declared) || groups.Running >= HeartbeatCodec.MaxGroups)
            return false;
        groups.InvalidateConflicts();
        group.AwaitMigration(declared.Resources, step.Now);
        var ticket = unchecked((uint)self.Incarnation + group.Attempt);
        group.Migration.Await(source, ticket, new MigrateGroup(group.Name, machine, MigrationStep.Resume, cluster.Name(source)));
        step.Changed = true;
        return true;
    }

    private void SendIfAwaited(LocalGroup group)
    {
        var target = peers.FirstReporting(group.Name, report => report.Migration.State == MigrationState.Awaiting);
        if (target < 0)
            return;
        var awaiting = peers[target].ReportOf(group.Name)!.Value;
        step.Changed = true;
        if (awaiting.Hash != group.Report.Hash || LiveMigration.MachineOf(cluster.Group(group.Name)?.Resources ?? []) is not { } machine)
        {
            group.Migration.Refuse(target, awaiting.Migration.Ticket);
            return;
        }

        var send = new MigrateGroup(group.Name, machine, MigrationStep.Send, cluster.Name(target));
        group.Migration.Send(target, awaiting.Migration.Ticket, send, step.Now);
        step.Emit(EventKind.MigrationStarted, EventSeverity.Info, ("group", group.Name), ("target", send.Peer));
        step.Effects.Add(send);
    }

    private void Receive(LocalGroup group, Instant leaseEnd)
    {
        var source = peers[group.Migration.Peer].ReportOf(group.Name) ?? default;
        var state = source.Migration.Ticket == group.Migration.Report.Ticket ? source.Migration.State : MigrationState.None;
        if (leaseEnd > step.Now && state == MigrationState.Sent && cluster.Group(group.Name) is { } declared
            && !groups.Conflicts(declared))
        {
            step.Effects.Add(group.Migration.Resume());
            step.Changed = true;
            control.TryStart(group, declared with { Resources = group.Resources }, leaseEnd);
        }
        else if (leaseEnd <= step.Now || !peers.Up.Contains(group.Migration.Peer)
            || !(state == MigrationState.Sending || (state == MigrationState.None && source.State == GroupState.Started)))
        {
            control.CancelMigration(group);
        }
    }

    private bool IsAwaited(LocalGroup group) => peers.Up.Contains(group.Migration.Peer)
        && peers[group.Migration.Peer].ReportOf(group.Name)?.Migration == group.Migration.Report with { State = MigrationState.Awaiting };
}
