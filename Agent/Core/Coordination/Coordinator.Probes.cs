using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>Copies that nobody ordered. A group starts where they run, which adopts them, or it does not start.</summary>
internal sealed partial class Coordinator
{
    /// <summary>The last check before a start order: the other candidates probe the group, and none has a copy.</summary>
    private Wait? Unordered(Group group, Desk desk, int target) => AwaitsProbes(group, desk, target) ?? CopyInTheWay(group, target);

    private Wait? AwaitsProbes(Group group, Desk desk, int target)
    {
        var (probers, failed) = (NodeSet.None, false);
        foreach (var member in views.Accepted.Members)
        {
            var word = WordAt(member, group.Name);
            if (desk.Ran.Nodes.Contains(member) && node.Now < desk.Ran.CountsUntil)
                failed |= word.State == GroupState.Failed; // its stop has just been verified, so it need not probe
            else if (word.Probe.State != ProbeState.None)
                probers = probers.With(member);
        }

        // A copy on the target is not a second one, so the failover of a pair waits for nothing.
        if ((failed ? probers : probers.Without(target)).IsEmpty)
            return null;
        var own = local.Get(group.Name);
        if (desk.Probes is not { } asked || asked.Until + node.Deadtime < node.Now)
            desk.Probes = asked = (local.AskForProbes(own), node.Now + own.Probe.Resources.Patience(failed));
        foreach (var member in probers)
        {
            if (node.Now >= asked.Until || !WordAt(member, group.Name).Probe.Owes(asked.Round))
                continue;
            NextDeadline = Instant.Min(NextDeadline, asked.Until);
            return new Wait("reports", node.Name(member));
        }

        return null;
    }

    /// <summary>
    /// A member has a copy beside which the group must not start on the target; -1 as the target: anywhere. If the target has the same
    /// copies, its start adds none. That is allowed unless the group holds data, which two copies may have damaged.
    /// </summary>
    private Wait? CopyInTheWay(Group group, int target)
    {
        var probed = local.Get(group.Name).Probe.Resources;
        if (probed.All.Count == 0)
            return null;
        var adopted = target < 0 || probed.HoldsData ? 0 : WordAt(target, group.Name).Probe.Copies;
        foreach (var member in views.Accepted.Members)
        {
            if (member != target && (WordAt(member, group.Name).Probe.Copies & ~adopted) != 0)
                return new Wait("copy", node.Name(member));
        }

        return null;
    }

    /// <summary>Positions of the nodes that a copy rules out. A primary role follows the best data, never a copy of its service.</summary>
    private NodeSet BarredByCopies(Standing standing, int[] places)
    {
        var barred = NodeSet.None;
        if (!standing.Running.IsEmpty || CopyInTheWay(standing.Group, -1) is null
            || standing.Group.Resources.Any(r => r is PrimaryResource))
            return barred;
        for (var i = 0; i < places.Length; i++)
        {
            if (views.Accepted.Members.Contains(places[i]) && CopyInTheWay(standing.Group, places[i]) is not null)
                barred = barred.With(i);
        }

        return barred;
    }

    /// <summary>A group that may stay is not stopped for a move whose start would be refused.</summary>
    private Wait? StaysForCopy(Group group, Standing standing) =>
        standing is { MayStay: true, Target: >= 0, Running.Count: 1 } && standing.Target != standing.Keeper
        && standing.StartedAt.Contains(standing.Keeper)
            ? CopyInTheWay(group, standing.Target)
            : null;

    private void NoteRunners(Desk desk, NodeSet runners)
    {
        if (!runners.IsEmpty)
            desk.Ran = (runners, Instant.Never);
        else if (desk.Ran.CountsUntil == Instant.Never)
            desk.Ran = (desk.Ran.Nodes, node.Now + node.Deadtime);
    }
}
