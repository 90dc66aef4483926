using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Databases;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Placement;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Groups;

/// <summary>Tells from the peers' heartbeats whether one of them could serve a group that this node gives up.</summary>
internal sealed class Successors(ClusterConfig cluster, PeerTable peers, Func<AttributeTable> attributes)
{
    /// <param name="sequence">Only a peer that has echoed this packet counts, because its report is newer than that.</param>
    public bool AnyFor(Group declared, ulong sequence = 0)
    {
        foreach (var other in peers.Up)
        {
            if (peers[other].EchoedSequence >= sequence && IsCandidate(other, declared) && CouldServe(other, declared))
                return true;
        }

        return false;
    }

    private bool IsCandidate(int other, Group declared) =>
        !peers[other].Last!.Standby && cluster.Declared(other) is { Standby: false, Maintenance: false }
        && Candidacy.IsCandidate(cluster.Topology, declared, cluster.Name(other));

    private bool CouldServe(int other, Group declared)
    {
        var report = peers[other].ReportOf(declared.Name) ?? default;
        if (report.LacksLink)
            return false;
        if (GroupServices.WithVipsOf(declared, cluster.Topology).Any(group => peers[other].ReportOf(group.Name) is { LacksLink: true }))
            return false;
        var role = GroupServices.CoordinatedRoleOf(declared, cluster.Topology);
        if (role is not null && !MayBePromoted(other, role.Of))
            return false;
        if (report.Eligibility.State != EligibilityState.Unready)
            return !report.Eligibility.RulesOut;
        // A database's standbys replicate through the lost VIP, so they become ready only when this primary has gone.
        return role is not null && declared.Resources.ElementAtOrDefault(report.Eligibility.Cause) == role;
    }

    private bool MayBePromoted(int other, string clone)
    {
        var table = attributes();
        var isRunning = CopyState.In(table, clone, cluster.Name(other)) is { Role: not CopyRole.Stopped, Failed: false };
        return isRunning && PrimaryRecord.In(table, clone) is not { IsAlone: true };
    }
}
