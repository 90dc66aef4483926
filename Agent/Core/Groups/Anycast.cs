using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Ipvs;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>
/// Whether this director should announce an active-active group. It needs no lease. A lower weight, which stands for a missing route or
/// for services without a real server, makes it yield to a peer that runs the group; so the best directors never withdraw.
/// One without any real server also yields to those that it cannot hear.
/// </summary>
internal sealed class Anycast(StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers)
{
    /// <param name="wakeAt">When the answer changes by time alone.</param>
    public bool ShouldRun(Group declared, LocalGroup local, bool hasLease, out Instant wakeAt)
    {
        wakeAt = Instant.Never;
        if (!Candidacy.IsCandidate(cluster.Topology, declared, cluster.Name(cluster.Self)))
            return false;
        var best = BestPeer(declared.Name);
        var isOutranked = best > local.Eligibility.Weight || (local.Conditions.HasNoServer && MayMissBetter(declared, hasLease));
        local.WithdrawsAt = isOutranked && !local.Idle ? local.WithdrawsAt ?? step.Now + HoldDown(declared) : null;
        if (!local.Idle)
        {
            wakeAt = local.WithdrawsAt ?? Instant.Never;
            return step.Now < wakeAt;
        }

        // After a start without quorum, a peer or the portal may yet bring a newer revision.
        if (!hasLease && step.Now < self.Started + cluster.Initdead)
        {
            wakeAt = self.Started + cluster.Initdead;
            return false;
        }

        // While it settles, its checks or its copy of the connection table are incomplete. That is still better than no director.
        return !isOutranked && (local.Eligibility.State != EligibilityState.Settling || !(best >= local.Eligibility.Weight));
    }

    /// <summary>
    /// The cable to the real servers often carries the heartbeats too. A director with quorum stays if it can offer a fallback server,
    /// because a silent peer is then more likely dead.
    /// </summary>
    private bool MayMissBetter(Group declared, bool hasLease) => !hasLease
        || (IpvsCompiler.ServicesOf(cluster.Topology, declared).All(service => service.Fallback is null) && MissesDirector(declared));

    private bool MissesDirector(Group declared)
    {
        foreach (var other in cluster.Nodes.Without(cluster.Self) - peers.Up)
        {
            if (cluster.Declared(other) is { Standby: false } node && Candidacy.IsCandidate(cluster.Topology, declared, node.Name))
                return true;
        }

        return false;
    }

    private int? BestPeer(string group)
    {
        int? best = null;
        foreach (var other in peers.Up)
        {
            if (peers[other].ReportOf(group) is { State: GroupState.Started } report && !(best >= report.Eligibility.Weight))
                best = report.Eligibility.Weight;
        }

        return best;
    }

    /// <summary>The directors notice a real server's failure or return up to one check apart, which must not move the traffic.</summary>
    private TimeSpan HoldDown(Group declared) => cluster.Keepalive + TimeSpan.FromMilliseconds(
        IpvsCompiler.ServicesOf(cluster.Topology, declared).SelectMany(s => s.RealServers, (s, server) => server.Check ?? s.Check)
            .Select(check => (long)check.IntervalMs + check.TimeoutMs).DefaultIfEmpty().Max());
}
