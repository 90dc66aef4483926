using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Quorum;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>
/// Keeps on disk what shows that an absent node runs nothing, so that this node can still testify after a restart. A record is erased
/// before its node is supported again, and a lease needs the support of a quorum. So while a quorum has the same record, that node has
/// had no lease in a later life. Where one vote is enough, that proves nothing, and nothing is kept.
/// </summary>
internal sealed class AbsentNodes
{
    private readonly NodeContext _node;
    private readonly LeaseGrants _support;
    private readonly Fencer _fencing;
    private readonly AbsentNode?[] _records = new AbsentNode?[Roster.Capacity];

    public AbsentNodes(NodeContext node, LeaseGrants support, Fencer fencing, IReadOnlyList<AbsentNode> onDisk)
    {
        (_node, _support, _fencing, Asked) = (node, support, fencing, onDisk);
        foreach (var record in onDisk)
        {
            if (node.Roster.IndexOf(record.Node) is >= 0 and var other && other != node.Self)
            {
                node.Peer(other).Remembered = _records[other] = record;
                support.Absent = support.Absent.With(other);
            }
        }

        support.Withheld = support.Absent;
    }

    /// <summary>As last written, or being written.</summary>
    public IReadOnlyList<AbsentNode> Asked { get; private set; }

    /// <summary>True when <see cref="Asked"/> has changed and must be written.</summary>
    public bool Update(NodeSet view)
    {
        var (changed, absent) = (false, NodeSet.None);
        foreach (var other in _node.Known.Without(_node.Self))
        {
            var record = RecordOf(other, view) is { } proof && IsOfUse(other) ? proof : null;
            changed |= record != _records[other];
            _records[other] = record;
            if (record is null)
                _node.Peer(other).Remembered = null;
            else
                absent = absent.With(other);
        }

        if (!changed)
            return false;
        Asked = _records.OfType<AbsentNode>().ToList();
        _support.Absent = absent;
        _support.Withheld |= absent;
        return true;
    }

    /// <summary>Only the newest list counts: an older one may be followed by a write that is still under way.</summary>
    public void Persisted(StatePersisted state)
    {
        if (!ReferenceEquals(state.AbsentNodes, Asked) || _support.Withheld == _support.Absent)
            return;
        _support.Withheld = _support.Absent;
        _node.Changed = true;
    }

    /// <summary>A record makes the node's return wait for this disk, so clusters of VIPs alone keep none.</summary>
    private bool IsOfUse(int other) => _node.Quorum.Exclusive && _node.Nodes.Contains(other)
        && _node.Topology.Groups.Any(group => StopProof.OutlivesLease(_node, group));

    private AbsentNode? RecordOf(int other, NodeSet view)
    {
        var peer = _node.Peer(other);
        if (peer.Last is not { } last)
            return peer.Remembered is { Fenced: false } kept && _fencing.IsOff(other) ? kept with { Fenced = true } : peer.Remembered;
        // A promise that is still open must stay on disk; after a farewell it protects nothing.
        if (!last.ShutDown && (view.Contains(other) || _node.Up.Contains(other) || _support.PromisedUntil(other) > _node.Now))
            return null;
        var fenced = _fencing.IsOff(other);
        return last.ShutDown || fenced || last.Watchdog > TimeSpan.Zero
            ? new AbsentNode(_node.Name(other), last.Incarnation, last.ShutDown, fenced, last.Watchdog)
            : null;
    }
}
