using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Where each group last served, until an order or a revision stops it there. A group that a lost lease or carrier has interrupted returns
/// to that node, which still has its clients' connections. Every node keeps this, because any of them may coordinate after a pause.
/// </summary>
internal sealed class FormerOwners(
    StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, MemberReports members, Latecomers latecomers)
{
    /// <summary>After a longer split of a pair, either half may have the clients.</summary>
    private static readonly TimeSpan LongestSplit = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, Tenure> _tenures = new(StringComparer.Ordinal);
    private bool _wasSplit;

    /// <summary>While this node regains contact: the nodes that had a group before it lost it.</summary>
    public NodeSet Returning => latecomers.HasContact && step.Now >= latecomers.RecoveredAt
        ? NodeSet.None
        : _tenures.Values.Where(tenure => tenure.Since < latecomers.LostAt).Aggregate(NodeSet.None, (all, one) => all.With(one.Node));

    /// <summary>-1: there is none.</summary>
    public int Of(string group) => _tenures.TryGetValue(group, out var tenure) ? tenure.Node : -1;

    /// <summary>The node already had the group before this one last lost contact.</summary>
    public bool OwnedBeforePause(int node, string group) => Of(group) == node && _tenures[group].Since < latecomers.LostAt;

    /// <summary>Begins the one wait of this interruption, unless it has begun, and returns its end.</summary>
    public Instant Await(string group, Instant until) => _tenures[group].AwaitedUntil ??= until;

    public void Clear() => _tenures.Clear();

    public void Update()
    {
        var isLongSplit = _wasSplit && step.Now > latecomers.LostAt + LongestSplit;
        _wasSplit = !quorum.Exclusive && peers.Up.IsEmpty;
        for (var i = 0; i < cluster.Topology.Groups.Count; i++)
        {
            var group = cluster.Topology.Groups[i];
            if (isLongSplit && !members.ReportOf(cluster.Self, group.Name).Idle)
                _tenures.Remove(group.Name);
            if (!_wasSplit && !group.OnEveryMember)
                Follow(group);
        }
    }

    private void Follow(Group group)
    {
        if (_tenures.TryGetValue(group.Name, out var tenure))
        {
            var report = members.ReportOf(tenure.Node, group.Name);
            var isHeard = tenure.Node == cluster.Self || peers.Up.Contains(tenure.Node);
            if (HasEnded(tenure, report))
                _tenures.Remove(group.Name);
            else if (tenure.Follow(report, isHeard))
                return;
        }

        if (SoleOwner(group.Name) is not (>= 0 and var owner) || members.RevisionOf(owner) != cluster.Revision)
            return;
        _tenures[group.Name] = new Tenure(owner, members.IncarnationOf(owner), step.Now);
        _tenures[group.Name].Follow(members.ReportOf(owner, group.Name), isHeard: true);
    }

    private bool HasEnded(Tenure tenure, GroupEntry report) =>
        tenure.Incarnation != members.IncarnationOf(tenure.Node) || members.RevisionOf(tenure.Node) != cluster.Revision
        || (tenure.IsStoppedByOrder(report) && !MayHaveLostLease(tenure));

    /// <summary>An owner's first report after a pause may already follow an order that came after its own stop.</summary>
    private bool MayHaveLostLease(Tenure tenure) => latecomers.IsRecovering && tenure.Since < latecomers.LostAt;

    private int SoleOwner(string group)
    {
        var owners = NodeSet.None;
        foreach (var node in peers.Up.With(cluster.Self))
            owners = members.StateOf(node, group) == GroupState.Started ? owners.With(node) : owners;
        return owners.Count == 1 ? cluster.Best(owners) : -1;
    }

    private sealed record Tenure(int Node, ulong Incarnation, Instant Since)
    {
        private GroupEntry _last;

        public Instant? AwaitedUntil { get; set; }

        /// <summary>The group ceased to serve with an order, and neither a failure nor a lost link came first.</summary>
        public bool IsStoppedByOrder(GroupEntry report) =>
            _last.State == GroupState.Started && (report.Idle || report.State == GroupState.Stopping)
            && (report.ObeyedTerm, report.ObeyedNumber) != (_last.ObeyedTerm, _last.ObeyedNumber)
            && report.FailCount == _last.FailCount && !report.LacksLink;

        /// <summary>True while the group is known to serve there.</summary>
        public bool Follow(GroupEntry report, bool isHeard)
        {
            _last = report;
            var serves = isHeard && report.State == GroupState.Started;
            if (serves)
                AwaitedUntil = null;
            return serves;
        }
    }
}
