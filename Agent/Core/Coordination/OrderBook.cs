using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Membership;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>The orders of one view. It numbers, logs and publishes them; <see cref="GroupDecisions"/> decides which to give.</summary>
internal sealed class OrderBook(
    StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, ViewAgreement views, CopyCheck copies, MoveCauses causes)
{
    private readonly Dictionary<string, LastOrder> _orders = new(StringComparer.Ordinal);
    private long _revision = cluster.Revision;

    /// <summary>For a new group: in an older view or revision, its resources may have been ordered under another name.</summary>
    private ulong _reportsFrom = views.AcceptedAtSequence;

    public ImmutableArray<Order> Published { get; private set; } = [];

    public LastOrder LastFor(string group)
    {
        if (!_orders.TryGetValue(group, out var order))
            _orders.Add(group, order = new LastOrder(_reportsFrom));
        return order;
    }

    /// <summary>Voids the orders for groups that a new revision has changed. False if there is no new revision.</summary>
    public bool ApplyRevision()
    {
        if (_revision == cluster.Revision)
            return false;
        foreach (var (group, order) in _orders)
        {
            if (!cluster.History.Same(_revision, cluster.Revision, group))
                order.Void(peers.Sent.Next);
        }

        (_revision, _reportsFrom) = (cluster.Revision, peers.Sent.Next);
        return true;
    }

    /// <summary>Always a new order, because a node that has stopped the group restarts it only on a higher number.</summary>
    public void Start(GroupInView group, int target)
    {
        group.Order.Start(target, Concerned(group, target), peers.Sent.Next);
        copies.NoteStart(group.Name);
        Log(group);
    }

    /// <summary>Keeps the group on the target, or migrates it there, unless the last order already names the target.</summary>
    public void Assign(GroupInView group, int target)
    {
        if (group.Order.Names(target))
            return;
        group.Order.Assign(target, Concerned(group, target), peers.Sent.Next);
        Log(group);
    }

    /// <summary>Also withdraws an earlier order.</summary>
    public void Stop(GroupInView group)
    {
        if (group.Order.Kind == OrderKind.Stop)
            return;
        group.Order.Stop(Concerned(group, -1), peers.Sent.Next);
        Log(group);
    }

    public void Publish()
    {
        var orders = new List<Order>(_orders.Count);
        foreach (var group in cluster.Topology.Groups)
        {
            if (_orders.TryGetValue(group.Name, out var last) && last.Kind != OrderKind.None)
            {
                var hash = last.Kind == OrderKind.Start ? last.HashOf(group) : 0;
                orders.Add(new Order(group.Name, last.Number, last.Target) { Hash = hash });
            }
        }

        Published = [.. orders];
    }

    /// <summary>
    /// The members whose reports a new order outdates. Any other has reported the group stopped in this view and has had no order to start
    /// it since, so the coordinator need not reach it. Only a service can appear on a candidate without an order.
    /// </summary>
    private NodeSet Concerned(GroupInView group, int target)
    {
        var concerned = group.Running;
        var outlivesLease = quorum.OutlivesLease(group.Declared);
        foreach (var member in views.Accepted.Members)
        {
            if (member == group.Order.Target || member == target || !quorum.Exclusive
                || (outlivesLease && Candidacy.IsCandidate(cluster.Topology, group.Declared, cluster.Name(member))))
                concerned = concerned.With(member);
        }

        return concerned;
    }

    private void Log(GroupInView group)
    {
        step.Changed = true;
        var (kind, target) = (group.Order.Kind, group.Order.Target);
        var adopted = target >= 0 && group.Running.Contains(target);
        (string, string)[] data =
        [
            ("group", group.Name),
            ("target", cluster.Name(target)),
            ("from", cluster.Names(group.Running.Without(target < 0 ? cluster.Self : target))),
            ("reason", adopted ? "adopt" : kind switch { OrderKind.Stop => "stop", OrderKind.Start => "start", _ => "migrate" }),
        ];
        step.Emit(EventKind.OrderGiven, adopted ? EventSeverity.Debug : EventSeverity.Info,
            causes.Record(group) is { } cause ? [.. data, ("cause", cause.Code())] : data);
    }
}
