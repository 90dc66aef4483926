using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Promotion;

/// <summary>Decides whether an action may outlast its timeout while the database's recovery makes progress.</summary>
internal static class RecoveryPatience
{
    /// <inheritdoc cref="AgentCall.MayOverrun"/>
    public static Func<bool>? For(CopyAction action, OcfResource clone, AttributeSession session) => action switch
    {
        // A standby that came up late without quorum could confirm commits after its primary has taken it for stopped.
        CopyAction.Start when clone.Coordinated == true => () => session.IsOnline && !HoldsUpFailover(session.Table, clone, session.Node),
        CopyAction.Start or CopyAction.Promote => () => true,
        _ => null,
    };

    /// <summary>
    /// No other copy acts during this one's turn. That includes the restart in place of a crashed primary, which precedes its failover.
    /// </summary>
    public static bool HoldsUpFailover(AttributeTable table, OcfResource clone, string starting)
    {
        var record = PrimaryRecord.In(table, clone.Name);
        foreach (var other in table.Members.Select(member => member.Node).Where(node => node != starting))
        {
            var wants = CopyState.In(table, clone.Name, other).Wants;
            if (wants is CopyAction.Demote or CopyAction.Promote)
                return true;
            if (wants == CopyAction.Start && record is { HasDeadline: true } && record.Node == other)
                return true;
        }

        return false;
    }
}
