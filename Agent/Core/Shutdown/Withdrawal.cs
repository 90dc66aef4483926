using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Shutdown;

/// <summary>
/// A node that cannot store a higher term keeps its whole partition from installing a view. If the others can do without it, it leaves
/// as an agent does that shuts down, and then stays silent. Only a new incarnation returns, because others rely on the shutdown notice.
/// </summary>
internal sealed class Withdrawal(
    StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, ViewAgreement views, LocalGroups groups,
    Departure departure)
{
    private static readonly TimeSpan ClassDelay = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan RankDelay = TimeSpan.FromMilliseconds(250);

    private Instant _blockedSince = Instant.Never;
    private Instant _dueAt = Instant.Never;
    private Instant _silentFrom = Instant.Never;
    private bool _begun;

    public bool DiskFails { get; set; }

    /// <summary>It has stopped what it could, and takes part in no view any more.</summary>
    public bool Done => _silentFrom != Instant.Never;

    public bool Silent => step.Now >= _silentFrom;

    public Instant NextDeadline => !_begun && _dueAt > step.Now ? _dueAt : Instant.Never;

    /// <param name="standby">An operator wants nothing to run here.</param>
    public void Consider(NodeSet partition, bool standby)
    {
        if (departure.Begun)
            return;
        _blockedSince = views.WaitsForDisk(partition) ? Instant.Min(_blockedSince, step.Now) : Instant.Never;
        _dueAt = DiskFails && _blockedSince != Instant.Never ? _blockedSince + Delay(partition) : Instant.Never;
        var others = partition.Without(cluster.Self);
        if (step.Now < _dueAt || !quorum.Quorate(others) || !groups.All.All(group => MayStop(group, others, standby)))
            return;
        _begun = true;
        step.Emit(EventKind.NodeWithdrawn, EventSeverity.Error);
        departure.Begin();
    }

    /// <summary>True once, when the departure is over. The shutdown notice is repeated for a while, in case a packet is lost.</summary>
    public bool Finish()
    {
        if (!_begun || !departure.Done || Done)
            return false;
        _silentFrom = step.Now + (cluster.Keepalive * 2);
        views.Resign();
        return true;
    }

    /// <summary>
    /// Several disks may fail together, and each node that leaves must find a quorum without those that left before it. A node without a
    /// view grants nothing and goes first; one that runs groups goes last.
    /// </summary>
    private TimeSpan Delay(NodeSet partition)
    {
        var rank = 0;
        for (var rest = partition; cluster.Best(rest) != cluster.Self; rest = rest.Without(cluster.Best(rest)))
            rank++;
        return views.Accepted.Id.IsNone && groups.Running == 0
            ? TimeSpan.Zero
            : (ClassDelay * (groups.Running > 0 ? 2 : 1)) + (RankDelay * (partition.Count - 1 - rank));
    }

    private bool MayStop(LocalGroup group, NodeSet others, bool standby)
    {
        if (group.Idle || cluster.Group(group.Name) is not { } declared)
            return true;
        if (cluster.Maintenance || declared.Unmanaged == true || group.State == GroupState.Blocked)
            return false; // it would not stop, and the others would have to fence this node
        if (standby || declared.OnEveryMember)
            return true;
        foreach (var other in others)
        {
            var (peer, report) = (peers[other], peers[other].ReportOf(group.Name) ?? default);
            if (Candidacy.IsCandidate(cluster.Topology, declared, cluster.Name(other)) && !peer.Last!.Standby
                && cluster.Declared(other) is { Standby: false, Maintenance: false }
                && !report.Eligibility.RulesOut && report.FailCount < Math.Max(1, declared.MigrationThreshold))
                return true;
        }

        return false;
    }
}
