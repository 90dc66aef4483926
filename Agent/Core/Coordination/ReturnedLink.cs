using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Where one node is a quorum, a lone node whose link has just returned may be the one that was cut off. It listens for the owner before
/// it starts a group.
/// </summary>
internal sealed class ReturnedLink(StepContext step, ClusterConfig cluster, MemberReports members, LocalGroups groups, WakeUp wakeUp)
{
    public bool DelaysStart(string group)
    {
        if (cluster.Topology is not { Quorum.Policy: QuorumPolicy.TwoNode or QuorumPolicy.Ping, Nodes.Count: > 1 } || members.All.Count > 1
            || groups.Get(group).HostReadyAgainAt is not { } since)
            return false;
        // A switch port may forward only seconds after its carrier is up.
        var until = Instant.Max(since + HostNeeds.Steady, since + cluster.Deadtime);
        if (until > step.Now)
            wakeUp.By(until);
        return until > step.Now;
    }
}
