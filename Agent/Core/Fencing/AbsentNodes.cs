using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>
/// Stores the evidence that an absent node runs nothing, so that it survives this node's restart. A record is erased before its node gets
/// a grant again, and a lease needs grants from a quorum. So while a quorum has the same record, no later incarnation has held a lease.
/// Where one vote is enough, that proves nothing, and nothing is stored.
/// </summary>
internal sealed class AbsentNodes
{
    private readonly StepContext _step;
    private readonly ClusterConfig _cluster;
    private readonly PeerTable _peers;
    private readonly Electorate _quorum;
    private readonly LeaseGrants _grants;
    private readonly Fencer _fencer;
    private readonly AbsentNode?[] _records = new AbsentNode?[Roster.Capacity];

    public AbsentNodes(
        StepContext step, ClusterConfig cluster, PeerTable peers, Electorate quorum, LeaseGrants grants, Fencer fencer,
        IReadOnlyList<AbsentNode> onDisk)
    {
        (_step, _cluster, _peers, _quorum) = (step, cluster, peers, quorum);
        (_grants, _fencer, Records) = (grants, fencer, onDisk);
        foreach (var record in onDisk)
        {
            if (cluster.Roster.IndexOf(record.Node) is >= 0 and var other && other != cluster.Self)
            {
                peers[other].Stored = _records[other] = record;
                grants.Absent = grants.Absent.With(other);
            }
        }

        grants.Withheld = grants.Absent;
    }

    /// <summary>As last written, or being written.</summary>
    public IReadOnlyList<AbsentNode> Records { get; private set; }

    /// <summary>True when <see cref="Records"/> has changed and must be written.</summary>
    public bool Update(NodeSet view)
    {
        var (changed, absent) = (false, NodeSet.None);
        foreach (var other in _cluster.Known.Without(_cluster.Self))
        {
            var record = RecordOf(other, view) is { } proof && IsOfUse(other) ? proof : null;
            changed |= record != _records[other];
            _records[other] = record;
            if (record is null)
                _peers[other].Stored = null;
            else
                absent = absent.With(other);
        }

        if (!changed)
            return false;
        Records = _records.OfType<AbsentNode>().ToList();
        _grants.Absent = absent;
        _grants.Withheld |= absent;
        return true;
    }

    /// <summary>Only the newest list counts: an older one may be followed by a write that is still under way.</summary>
    public void Persisted(StatePersisted state)
    {
        if (!ReferenceEquals(state.AbsentNodes, Records) || _grants.Withheld == _grants.Absent)
            return;
        _grants.Withheld = _grants.Absent;
        _step.Changed = true;
    }

    /// <summary>A record makes the node's return wait for this disk, so clusters of VIPs alone keep none.</summary>
    private bool IsOfUse(int other) => _quorum.Exclusive && _cluster.Nodes.Contains(other)
        && _cluster.Topology.Groups.Any(_quorum.OutlivesLease);

    private AbsentNode? RecordOf(int other, NodeSet view)
    {
        var peer = _peers[other];
        if (peer.Last is not { } last)
            return peer.Stored is { Fenced: false } kept && _fencer.IsOff(other) ? kept with { Fenced = true } : peer.Stored;
        // An open grant must stay on disk, unless its holder has shut down.
        if (!last.ShutDown && (view.Contains(other) || _peers.Up.Contains(other) || _grants.GrantedUntil(other) > _step.Now))
            return null;
        var fenced = _fencer.IsOff(other);
        return last.ShutDown || fenced || last.Watchdog > TimeSpan.Zero
            ? new AbsentNode(_cluster.Name(other), last.Incarnation, last.ShutDown, fenced, last.Watchdog)
            : null;
    }
}
