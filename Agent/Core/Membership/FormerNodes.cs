using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Membership;

/// <summary>
/// Answers the authentic heartbeats that this node does not count, because their sender would take its silence for its death. The
/// current revision says who is a member, so no list of former nodes has to survive a restart.
/// </summary>
internal sealed class FormerNodes(ClusterConfig cluster, LocalNode self, PeerTable peers, Electorate quorum)
{
    /// <summary>Pairs of a sender and a path. Further ones get no answer until one falls silent.</summary>
    private const int MostCallers = 64;

    private static readonly TimeSpan LeastMemory = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(string Node, int Path), (Instant At, bool IsFormer)> _answered = [];

    private TimeSpan Memory => cluster.Deadtime > LeastMemory ? cluster.Deadtime : LeastMemory;

    /// <summary>
    /// A removed node counts while it votes, unless it returns to a pair without the revision. It may get no heartbeats any more, and
    /// an older agent accepts no view of its peer. Only an answer tells it that it must not run alone.
    /// </summary>
    public bool Counts(int sender, ulong incarnation, long revision) => cluster.Nodes.Contains(sender)
        && (revision >= cluster.Revision || cluster.Declared(sender) is not null || IsUp(sender, incarnation)
            || quorum.Exclusive || quorum.MayNeedVoteOf(sender));

    /// <summary>At most twice a keepalive for each sender and path; null: none is due.</summary>
    public ExclusionNotice? Answer(HeartbeatHead head, bool keyRetired, int path, bool serves, ulong revisionHash, Instant now)
    {
        var sender = cluster.Roster.IndexOf(head.Sender);
        var isNode = sender >= 0 && Counts(sender, head.Incarnation, head.Revision);
        if (isNode ? !keyRetired || !MayRunAlone(sender, head) : (head.Revision, head.RevisionHash) == (cluster.Revision, revisionHash))
            return null;
        if (_answered.TryGetValue((head.Sender, path), out var last) ? now < last.At + cluster.HalfKeepalive : !MakeRoom(now))
            return null;
        _answered[(head.Sender, path)] = (now, isNode || head.Revision < cluster.Revision);
        return new(head.Sender, head.Incarnation, head.Sequence, cluster.Name(cluster.Self), cluster.Revision, isNode, serves);
    }

    public IEnumerable<string> Warnings(Instant now)
    {
        if (_answered.Count == 0)
            return [];
        var names = _answered.Where(caller => caller.Value.IsFormer && now < caller.Value.At + Memory && !IsBack(caller.Key.Node))
            .Select(caller => caller.Key.Node).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        return names.Count == 0 ? [] : [NodeWarning.Of(NodeWarning.FormerNode, $"{string.Join(", ", names)}")];

        // Unless another machine has taken its name, and the former one still sends.
        bool IsBack(string node) => cluster.Roster.IndexOf(node) is >= 0 and var other && peers.Up.Contains(other)
            && !IsCalling(node, now);
    }

    /// <summary>A heartbeat of it has been answered within deadtime.</summary>
    public bool IsCalling(string node, Instant now) =>
        _answered.Any(caller => caller.Key.Node == node && now < caller.Value.At + cluster.Deadtime);

    /// <summary>During a rotation, a member also sends copies with a key that this node has retired already.</summary>
    private bool MayRunAlone(int sender, HeartbeatHead head) => !quorum.Exclusive && head.Incarnation != self.Incarnation
        && !IsUp(sender, head.Incarnation);

    private bool IsUp(int sender, ulong incarnation) => peers.Up.Contains(sender) && peers[sender].Incarnation == incarnation;

    private bool MakeRoom(Instant now)
    {
        foreach (var silent in _answered.Where(caller => now >= caller.Value.At + Memory).ToList())
            _answered.Remove(silent.Key);
        return _answered.Count < MostCallers;
    }
}
