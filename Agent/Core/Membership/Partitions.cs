using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>
/// Chooses a partition from the links between nodes. It is a pure function, so nodes with the same reports agree, whatever their local
/// indexes are.
/// </summary>
public static class Partitions
{
    /// <summary>
    /// Steps before the search takes the best clique so far. Sixteen nodes need a few hundred at most (3^(n/3) maximal cliques, Moon and
    /// Moser 1965). The limit only keeps a pathological graph of sixty nodes from stalling the agent.
    /// </summary>
    internal const int StepLimit = 200_000;

    /// <summary>
    /// Prefers a quorate clique, then the most votes, the most running groups, the highest priorities, and the first names.
    /// </summary>
    /// <param name="rows">By node: its live peers. A link counts when both ends report it.</param>
    /// <param name="candidates">The nodes to choose from.</param>
    /// <param name="enough">Whether a set is quorate: while votes change, more than votes decide that.</param>
    /// <returns>Empty only when there are no candidates.</returns>
    public static NodeSet Best(
        ReadOnlySpan<NodeSet> rows,
        NodeSet candidates,
        Func<NodeSet, bool> enough,
        Func<int, int> votes,
        Func<int, int> running,
        Func<int, int> priority,
        Func<int, string> name)
    {
        var order = new int[candidates.Count];
        var next = 0;
        foreach (var node in candidates)
            order[next++] = node;
        Array.Sort(order, (a, b) =>
            priority(b).CompareTo(priority(a)) is not 0 and var byPriority ? byPriority : string.CompareOrdinal(name(a), name(b)));

        var search = new CliqueSearch(
            Links(rows, order),
            places => enough(Nodes(places, order)),
            Array.ConvertAll(order, votes.Invoke),
            Array.ConvertAll(order, running.Invoke),
            Array.ConvertAll(order, priority.Invoke));
        return Nodes(search.Best(), order);
    }

    private static NodeSet Nodes(NodeSet places, int[] order)
    {
        var nodes = NodeSet.None;
        foreach (var place in places)
            nodes = nodes.With(order[place]);
        return nodes;
    }

    /// <summary>The links as sets of places in the order of preference.</summary>
    private static NodeSet[] Links(ReadOnlySpan<NodeSet> rows, int[] order)
    {
        var links = new NodeSet[order.Length];
        for (var i = 0; i < order.Length; i++)
        {
            for (var j = i + 1; j < order.Length; j++)
            {
                if (!Receives(rows, order[i], order[j]) || !Receives(rows, order[j], order[i]))
                    continue;
                links[i] = links[i].With(j);
                links[j] = links[j].With(i);
            }
        }

        return links;
    }

    private static bool Receives(ReadOnlySpan<NodeSet> rows, int node, int peer) => node < rows.Length && rows[node].Contains(peer);
}
