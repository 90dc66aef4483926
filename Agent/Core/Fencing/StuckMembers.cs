using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>The members that ask to be fenced, and for which of them that would do more good than harm.</summary>
internal sealed class StuckMembers(ClusterConfig cluster, PeerTable peers, Electorate quorum, LocalGroups local)
{
    /// <summary>Not those whose stuck resource holds up no service.</summary>
    public NodeSet In(NodeSet view)
    {
        var stuck = NodeSet.None;
        foreach (var member in view)
        {
            if ((member == cluster.Self ? local.FenceMe : peers[member].Last!.FenceMe) && !HoldsUpNothing(member))
                stuck = stuck.With(member);
        }

        return stuck;
    }

    /// <summary>As many as the view can lose and keep its quorum. Without quorum, every other group would stop too.</summary>
    /// <param name="doomed">Their fencing has been requested already.</param>
    public NodeSet Expendable(NodeSet stuck, NodeSet view, NodeSet doomed)
    {
        if (!quorum.Exclusive || quorum.RunsWithoutQuorum)
            return stuck;
        var left = view - doomed;
        foreach (var member in stuck)
        {
            if (quorum.Quorate(left.Without(member)))
                left = left.Without(member);
        }

        return stuck - left;
    }

    /// <summary>Only secondaries of databases are stuck there, and no group waits for their stop.</summary>
    private bool HoldsUpNothing(int member)
    {
        var reports = member == cluster.Self ? local.Reports() : peers[member].Last!.Groups;
        var blocked = reports.Where(report => report.State == GroupState.Blocked).Select(report => cluster.Group(report.Group)).ToList();
        return blocked.Count > 0 && blocked.TrueForAll(IsSecondary)
            && !cluster.Topology.Groups.Any(group => group.Resources.Any(resource => resource.OnFail == FailureAction.Fence));

        bool IsSecondary(Group? group) => group is { Constraints: [], Resources: [OcfResource { Coordinated: true }] }
            && ReplicatedDisk.RoleGroupsOf(cluster.Topology, group.Resources)
                .All(role => reports.All(report => report.Group != role || report is { Idle: true, Probe.Copies: 0 }));
    }
}
