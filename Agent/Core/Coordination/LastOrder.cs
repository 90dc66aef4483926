using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Coordination;

internal enum OrderKind
{
    /// <summary>No order was given in this view, or a revision has voided it.</summary>
    None,

    /// <summary>Every member stops the group.</summary>
    Stop,

    /// <summary>The target keeps the group, or receives it by live migration. All others stop it.</summary>
    Assign,

    /// <summary>The target may start the group. All others stop it.</summary>
    Start,
}

/// <summary>The order last given for one group in this view, and which reports it outdates.</summary>
/// <param name="reportsFrom">A member's report counts once it echoes this sequence number.</param>
internal sealed class LastOrder(ulong reportsFrom)
{
    private ulong _reportsFrom = reportsFrom;
    private NodeSet _concerned;
    private Group? _declared;
    private uint _hash;

    public OrderKind Kind { get; private set; }

    /// <summary>-1: none. It outlasts <see cref="Void"/>, because the order may still be in flight.</summary>
    public int Target { get; private set; } = -1;

    public uint Number { get; private set; }

    /// <summary>The first packet that carried it.</summary>
    public ulong Sequence { get; private set; }

    /// <summary>It is in force, and names this node.</summary>
    public bool Names(int node) => Kind is OrderKind.Assign or OrderKind.Start && Target == node;

    /// <summary>It is in force, and names a different node.</summary>
    public bool NamesOtherThan(int node) => Kind is OrderKind.Assign or OrderKind.Start && Target != node;

    /// <summary>The sequence number that a member must have echoed for its report to count.</summary>
    public ulong ReportDueAt(int member) => _concerned.Contains(member) ? Math.Max(_reportsFrom, Sequence) : _reportsFrom;

    /// <summary>Cached for each declaration.</summary>
    public uint HashOf(Group group)
    {
        if (!ReferenceEquals(_declared, group))
            (_declared, _hash) = (group, GroupHash.Of(group.Resources));
        return _hash;
    }

    /// <summary>Throws while an order for another node is in force: both nodes could obey, so that one must be withdrawn first.</summary>
    public void Start(int target, NodeSet concerned, ulong sequence)
    {
        if (NamesOtherThan(target))
            throw new InvalidOperationException($"A start on node {target} is ordered while order {Number} names node {Target}.");
        Replace(OrderKind.Start, target, concerned, sequence);
    }

    /// <summary>Safe after any order, because it starts nothing.</summary>
    public void Assign(int target, NodeSet concerned, ulong sequence) => Replace(OrderKind.Assign, target, concerned, sequence);

    public void Stop(NodeSet concerned, ulong sequence) => Replace(OrderKind.Stop, -1, concerned, sequence);

    /// <summary>A revision has changed the group, so every member has to report anew.</summary>
    public void Void(ulong sequence) => (Kind, _reportsFrom) = (OrderKind.None, sequence);

    private void Replace(OrderKind kind, int target, NodeSet concerned, ulong sequence) =>
        (Kind, Target, Number, _concerned, Sequence) = (kind, target, Number + 1, concerned, sequence);
}
