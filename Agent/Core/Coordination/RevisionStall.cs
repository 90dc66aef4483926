using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// A coordinator starts groups only as its own revision declares them, and a staged rollout keeps revisions apart for as long as the
/// portal is away. So a member whose revision holds up a start becomes the coordinator.
/// </summary>
internal sealed class RevisionStall(
    StepContext step, ClusterConfig cluster, PeerTable peers, ViewAgreement views, MemberReports members, LocalGroups local)
{
    /// <summary>Two members can hold each other up, so the wait doubles.</summary>
    private const int MostDoublings = 5;

    /// <summary>The revision may be on its way.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private int _doublings;

    public Instant ProposeAt { get; private set; } = Instant.Never;

    /// <summary>True once for each view that this node is to propose.</summary>
    public bool TakeTurn()
    {
        if (step.Now < ProposeAt)
            return false;
        (ProposeAt, _doublings) = (Instant.Never, Math.Min(_doublings + 1, MostDoublings));
        return IsStalled();
    }

    public void Update()
    {
        if (_doublings > 0 && views.Installed && peers.AllHave(cluster.Revision, members.All))
            _doublings = 0;
        ProposeAt = IsStalled() ? Instant.Min(ProposeAt, step.Now + (Patience * (1 << _doublings))) : Instant.Never;
    }

    private bool IsStalled() => !views.Coordinates && views.Installed
        && peers[views.Accepted.Id.Proposer].Last is { } coordinator && coordinator.Revision != cluster.Revision
        && (coordinator.Orders.Any(CannotObey) || (RunsUnknownTo(coordinator.Revision) && IsAnyDown(coordinator.Revision)));

    private bool CannotObey(Order order) => order.Target == cluster.Self && order.Hash != 0
        && cluster.Group(order.Group) is { } own && GroupHash.Of(own.Resources) != order.Hash && IsDown(own);

    /// <summary>For the coordinator such a group may hold any resource, so it starts nothing.</summary>
    private bool RunsUnknownTo(long revision) => revision < cluster.Revision && local.All.Any(group => !group.Idle
        && !(cluster.History.Find(revision, group.Name) is { } known
            && (GroupHash.Of(known.Resources) == group.Report.Hash || GroupHash.IsOfPrefix(group.Report.Hash, known.Resources))));

    /// <summary>A group that only this node's revision adds or enables waits for its stage.</summary>
    private bool IsAnyDown(long revision) => cluster.Topology.Groups.Any(group => IsDown(group)
        && (!cluster.History.Knows(revision) || cluster.History.Find(revision, group.Name) is { Disabled: false }));

    /// <summary>It runs nowhere, although some member could start it.</summary>
    private bool IsDown(Group group)
    {
        var hasCandidate = false;
        foreach (var member in members.All)
        {
            var report = members.ReportOf(member, group.Name);
            if (!report.Idle)
                return false;
            hasCandidate |= !report.Eligibility.RulesOut && !members.IsStandby(member)
                && Candidacy.IsCandidate(cluster.Topology, group, cluster.Name(member));
        }

        return hasCandidate && group is { Disabled: false, OnEveryMember: false, Unmanaged: not true };
    }
}
