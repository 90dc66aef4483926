using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Fencing;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Replication;

/// <summary>
/// The nodes whose database server may run although the attributes show none: an absent node may be holding it, and one that has just
/// returned has not published it yet. Such a standby can confirm commits without counting a start.
/// </summary>
internal sealed class UnseenCopies(
    StepContext step, ClusterConfig cluster, PeerTable peers, ViewAgreement views, Fencer fencer, StopLimits stopLimits)
{
    private ViewId _view = ViewId.None;
    private Instant _leaselessSince;
    private TimeSpan _longestHold;
    private NodeSet _nodes;

    /// <summary>The list is replaced with each change.</summary>
    public IReadOnlyList<string> Names { get; private set; } = [];

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <param name="committed">A table of this view. Its commit proves that no node outside has a lease.</param>
    public void Update(AttributeTable committed)
    {
        // An absent node may have had a lease between two views, and may not know of a revision that shortens the hold.
        if (_view != views.Accepted.Id)
        {
            _view = views.Accepted.Id;
            _leaselessSince = step.Now;
        }

        if (HoldLimits.Declared(cluster.Topology) > _longestHold)
            _longestHold = HoldLimits.Declared(cluster.Topology);
        NextDeadline = Instant.Never;
        var nodes = PossibleHolders();
        foreach (var member in views.Accepted.Members.Without(cluster.Self))
            nodes = HasUnpublishedCopy(member, committed) ? nodes.With(member) : nodes;
        if (nodes == _nodes)
            return;
        _nodes = nodes;
        Names = cluster.Roster.Names(nodes);
    }

    private NodeSet PossibleHolders()
    {
        var absent = NodeSet.None;
        foreach (var other in cluster.Nodes - views.Accepted.Members)
            absent = CouldHold(other) ? absent.With(other) : absent;
        if (absent.IsEmpty || _longestHold == TimeSpan.Zero)
            return NodeSet.None;
        var stopsMs = 0.0;
        foreach (var other in absent)
            stopsMs = Math.Max(stopsMs, cluster.Order.Clones.Sum(clone => stopLimits.Of(clone, other).TotalMilliseconds));
        NextDeadline = _leaselessSince + LeaseMath.OnAnotherClock(_longestHold + TimeSpan.FromMilliseconds(stopsMs));
        return NextDeadline > step.Now ? absent - fencer.Off(absent, views.Accepted.Members) : NodeSet.None;
    }

    private bool CouldHold(int other) =>
        peers[other].Last is not { } last || (!last.ShutDown && HoldLimits.UnderWatchdog(last.Watchdog) > TimeSpan.Zero);

    private bool HasUnpublishedCopy(int member, AttributeTable table) => cluster.Order.Clones
        .Where(group => peers[member].ReportOf(group.Name) is { State: GroupState.Started or GroupState.Stopping })
        .SelectMany(group => group.Resources)
        .Where(clone => clone is OcfResource { Coordinated: true })
        .Any(clone => CopyState.In(table, clone.Name, cluster.Name(member)) == CopyState.Stopped);
}
