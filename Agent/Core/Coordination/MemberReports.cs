using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>The latest report of each member of the accepted view, this node included.</summary>
internal sealed class MemberReports(ClusterConfig cluster, LocalNode self, PeerTable peers, ViewAgreement views, LocalGroups local)
{
    /// <summary>The exclusive resources of each member, indexed when an evaluation first needs them.</summary>
    private readonly Dictionary<int, HeldIdentities> _held = [];

    public NodeSet All => views.Accepted.Members;

    public void Invalidate() => _held.Clear();

    /// <summary>A node that does not list a group has it stopped, and has obeyed no order for it.</summary>
    public GroupEntry ReportOf(int node, string group) =>
        node == cluster.Self ? local.Get(group).Report : peers[node].ReportOf(group) ?? default;

    public GroupState StateOf(int member, string group) => ReportOf(member, group).State;

    public ulong IncarnationOf(int node) => node == cluster.Self ? self.Incarnation : peers[node].Incarnation;

    public long RevisionOf(int member) => member == cluster.Self ? cluster.Revision : peers[member].Last!.Revision;

    public bool IsStandby(int member) =>
        (member == cluster.Self ? self.Standby : peers[member].Last!.Standby) || cluster.Declared(member) is { Standby: true };

    public bool AsksToBeFenced(int member) => member == cluster.Self ? local.FenceMe : peers[member].Last!.FenceMe;

    /// <summary>The member sent its latest report after it had received this packet of the coordinator.</summary>
    public bool HasEchoed(int member, ulong sequence) => member == cluster.Self || peers[member].EchoedSequence >= sequence;

    /// <summary>The last order is a start on this member, which has not obeyed it yet.</summary>
    public bool OwesStart(int member, GroupInView group)
    {
        if (group.Order.Kind != OrderKind.Start || group.Order.Target != member)
            return false;
        var (report, term) = (ReportOf(member, group.Name), views.Accepted.Id.Term);
        return report.ObeyedTerm < term || (report.ObeyedTerm == term && report.ObeyedNumber < group.Order.Number);
    }

    /// <summary>
    /// What in the view keeps the group from starting on the target: a constraint on that node, a revision that defines the group
    /// differently, or one of its resources running under another group's name. Null: nothing.
    /// </summary>
    /// <param name="behind">Targets whose revision is no longer waited for.</param>
    public Wait? Conflict(Group group, int target, NodeSet behind = default)
    {
        foreach (var other in cluster.Related(group.Name))
        {
            if ((other.Constraints.Any(c => c.Kind == ConstraintKind.Apart && c.Group == group.Name)
                    || group.Constraints.Any(c => c.Kind == ConstraintKind.Apart && c.Group == other.Name))
                && !ReportOf(target, other.Name).Idle && !LeavesOnOrder(other.Name, group.Name, target))
                return new Wait(WaitReason.Apart, other.Name);
            if (other.OnEveryMember && cluster.Order.Requires(group, other.Name) && StateOf(target, other.Name) != GroupState.Started)
                return new Wait(WaitReason.Dependency, other.Name);
        }

        if (local.Conflicts(group))
            return new Wait(WaitReason.StopElsewhere, cluster.Name(cluster.Self));
        foreach (var member in All.Without(cluster.Self))
        {
            var revision = RevisionOf(member);
            // After a restart this node knows no earlier revision. The order's hash then decides, as it does for a later one.
            if (member == target && !behind.Contains(member)
                && cluster.History.Knows(revision) && !cluster.History.Same(revision, cluster.Revision, group.Name))
                return new Wait(WaitReason.Revision, cluster.Name(member));
            if (HeldBy(member).Conflict(group))
                return new Wait(revision > cluster.Revision ? WaitReason.Revision : WaitReason.StopElsewhere, cluster.Name(member));
        }

        return null;
    }

    /// <summary>A clone takes no orders, so the target stops it when it gets the order to start the group.</summary>
    private bool LeavesOnOrder(string clone, string group, int target) =>
        cluster.Order.GivingWay[group].Contains(clone, StringComparer.Ordinal) && StateOf(target, clone) != GroupState.Blocked;

    private HeldIdentities HeldBy(int member)
    {
        if (_held.TryGetValue(member, out var held))
            return held;
        _held[member] = held = new HeldIdentities(cluster);
        foreach (var report in peers[member].Last!.Groups)
        {
            if (!report.Idle && cluster.History.ResourcesOf(report) is var resources && (resources is not null || !Defers(member, report)))
                held.Add(report.Group, resources);
        }

        return held;
    }

    /// <summary>
    /// A deferred edit can outlast this node's memory of the revision that the group runs by. The member would have stopped the group if
    /// the current revision gave one of its resources to another, so it holds up no start.
    /// </summary>
    public bool Defers(int member, GroupEntry report) =>
        (report.State == GroupState.Started || report.ResumesUnedited) && RevisionOf(member) == cluster.Revision
        && cluster.Group(report.Group) is { } group && (group.Unmanaged == true || cluster.Declared(member) is { Maintenance: true });
}
