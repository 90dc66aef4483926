using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>
/// After this node has failed to fence another, it orders the other members to try, one at a time, because many devices take only one
/// session. An order lasts only while each evaluation still asks for that fencing.
/// </summary>
internal sealed class FenceDeputies(StepContext step, ClusterConfig cluster, PeerTable peers)
{
    /// <summary>By the node that is to be fenced.</summary>
    private readonly SortedDictionary<int, Round> _rounds = [];

    /// <summary>For heartbeats.</summary>
    public ImmutableArray<FenceOrder> Orders => _rounds.Count == 0
        ? []
        : [.. _rounds.Values.Where(round => round.IsWanted).Select(round => round.Order).OfType<FenceOrder>()];

    /// <summary>A deputy reports its result for one incarnation, so nobody is asked about a node that this one has never heard.</summary>
    public void Begin(int other)
    {
        if (peers[other].Incarnation != 0)
            _rounds[other] = new Round { Asked = NodeSet.Of(cluster.Self).With(other) };
    }

    public void End(int other) => _rounds.Remove(other);

    /// <summary>At the start of an evaluation: ends the rounds for which the previous one did not ask.</summary>
    public void DropUnwanted()
    {
        if (_rounds.Count == 0)
            return;
        foreach (var (other, round) in _rounds.ToList())
        {
            if (!round.IsWanted)
                End(other);
            round.IsWanted = false;
        }
    }

    /// <summary>Passes the order on when its deputy has finished. False: no member is left to ask.</summary>
    public bool Continue(int other, FenceReason reason, NodeSet view)
    {
        if (!_rounds.TryGetValue(other, out var round))
            return false;
        round.IsWanted = true;
        var members = view & peers.Up;
        if (round.Order is { } order && members.Contains(order.Deputy) && !HasFinished(order))
            return true;
        var unasked = members - round.Asked;
        if (unasked.IsEmpty)
        {
            End(other);
            return false;
        }

        var deputy = cluster.Best(unasked);
        round.Asked = round.Asked.With(deputy);
        round.Order = new FenceOrder(other, peers[other].Incarnation, reason, deputy, peers.Sent.Next);
        step.Changed = true;
        return true;
    }

    /// <summary>The deputy has received the order, and reports neither an attempt nor a success. So does one that ignores it.</summary>
    private bool HasFinished(FenceOrder order)
    {
        var deputy = peers[order.Deputy];
        var reports = deputy.Last!.Fenced.Where(report => report.Node == order.Node && report.Incarnation == order.Incarnation);
        return deputy.EchoedSequence >= order.Sequence && !reports.Any(report => !report.Off || report.Since < cluster.Initdead);
    }

    private sealed class Round
    {
        public NodeSet Asked { get; set; }

        public FenceOrder? Order { get; set; }

        public bool IsWanted { get; set; } = true;
    }
}
