using System.Collections.Immutable;
using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Coordination;

/// <summary>
/// Operators' moves. Every node keeps and repeats them, so that the next coordinator knows them too. Of two moves of one group, the one
/// with the higher number wins.
/// </summary>
internal sealed class Moves(StepContext step, ClusterConfig cluster, PeerTable peers)
{
    private readonly SortedDictionary<string, MoveEntry> _byGroup = new(StringComparer.Ordinal);

    public ImmutableArray<MoveEntry> Entries { get; private set; } = [];

    /// <summary>-1: no move is in force.</summary>
    public int TargetOf(string group) => _byGroup.TryGetValue(group, out var move) ? move.Target : -1;

    /// <param name="target">-1 cancels the move.</param>
    public void Request(string group, int target)
    {
        if (TargetOf(group) != target)
            Set(new MoveEntry(group, _byGroup.TryGetValue(group, out var move) ? move.Number + 1 : 1, target));
    }

    /// <summary>A group does not go back to a move's target once that has left the view.</summary>
    public void CancelOutside(NodeSet view)
    {
        foreach (var move in Entries)
        {
            if (!view.Contains(move.Target))
                Request(move.Group, -1);
        }
    }

    /// <summary>Adopts the newer moves of the live peers.</summary>
    public void Merge()
    {
        foreach (var other in peers.Up)
        {
            foreach (var move in peers[other].Last!.Moves)
            {
                if (IsNewer(move))
                    Set(move);
            }
        }
    }

    public void DropUndeclared()
    {
        foreach (var group in _byGroup.Keys.Where(group => cluster.Group(group) is null).ToList())
            _byGroup.Remove(group);
        Entries = [.. _byGroup.Values];
    }

    private bool IsNewer(MoveEntry move)
    {
        if (!_byGroup.TryGetValue(move.Group, out var known))
            return cluster.Group(move.Group) is not null;
        // The target's name breaks the tie between simultaneous moves, in the same way on every node.
        return move.Number > known.Number
            || (move.Number == known.Number && string.CompareOrdinal(cluster.Name(move.Target), cluster.Name(known.Target)) > 0);
    }

    private void Set(MoveEntry move)
    {
        _byGroup[move.Group] = move;
        Entries = [.. _byGroup.Values];
        step.Changed = true;
    }
}
