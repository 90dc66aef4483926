using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>
/// What the members of a view know of the lives of a node outside. A node runs something only with the support of a quorum, which hears it:
/// so while a quorum has heard no later life of it, it has had none that ran anything.
/// </summary>
internal sealed class IncarnationEvidence
{
    private readonly NodeContext _node;
    private readonly int _other;
    private readonly (ulong Witness, ulong Seen)[] _then = new (ulong, ulong)[Roster.Capacity];

    public IncarnationEvidence(NodeContext node, int other)
    {
        (_node, _other) = (node, other);
        for (var i = 0; i < node.Roster.Count; i++)
            _then[i] = Now(i);
    }

    /// <summary>A quorum of the view knows this life of the node as its last.</summary>
    public static bool KnowsAsLast(NodeContext node, NodeSet view, int other, ulong life)
    {
        var knowing = NodeSet.None;
        foreach (var member in view)
            knowing = Seen(node, member, other).Seen == life ? knowing.With(member) : knowing;
        return node.Quorum.Quorate(knowing);
    }

    /// <summary>Nothing has been heard since of another life of the node.</summary>
    public bool StillValid(NodeSet view)
    {
        var same = NodeSet.None;
        foreach (var member in view)
        {
            var (witness, seen) = Now(member);
            // Who was restarted has forgotten whom it had never heard, and remembers whom it hears again.
            if (seen == _then[member].Seen && (seen != 0 || (witness != 0 && witness == _then[member].Witness)))
                same = same.With(member);
        }

        return _node.Quorum.Quorate(same);
    }

    private (ulong Witness, ulong Seen) Now(int member) => Seen(_node, member, _other);

    private static (ulong Witness, ulong Seen) Seen(NodeContext node, int member, int other)
    {
        if (member == node.Self)
            return (node.Incarnation, node.Peer(other).Life);
        if (node.Peer(member).Last is not { } last)
            return default;
        for (var i = 0; i < last.Echoes.Length; i++)
        {
            if (last.Echoes[i].Peer == other)
                return (last.Incarnation, last.Echoes[i].Incarnation);
        }

        return (last.Incarnation, 0);
    }
}
