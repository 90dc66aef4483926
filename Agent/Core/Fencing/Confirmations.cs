using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Groups;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;
using ClusterPortal.Agent.Core.Quorum;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Core.Fencing;

/// <summary>
/// An operator cannot tell a node that is off from one that is cut off, and the latter holds its services and then stops them. So a
/// confirmation counts as fencing only when that must be over. A sign of life before then voids it.
/// </summary>
internal sealed class Confirmations(
    StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, Electorate quorum, LeaseGrants grants, StopLimits stopLimits,
    Fencer fencer)
{
    /// <summary>By node: when the operator gave the confirmation that has not taken effect yet.</summary>
    private readonly SortedDictionary<int, Instant> _pending = [];

    /// <summary>By node: the latest end of a grant to it that another member has reported since it fell silent.</summary>
    private readonly Instant?[] _grantedUntil = new Instant?[Roster.Capacity];

    /// <summary>By node: the topology when it was last heard. It may not know of a later one.</summary>
    private readonly ClusterTopology?[] _topologyOf = new ClusterTopology?[Roster.Capacity];

    /// <summary>Since when this node has had a lease without a break; never: it has none.</summary>
    private Instant _leasedSince = Instant.Never;

    /// <summary>The silent nodes that answer for a VIP.</summary>
    public NodeSet Answering { get; private set; }

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>Ignores the inputs of other parts, and unknown nodes.</summary>
    public void Take(NodeInput input)
    {
        if (input is ConfirmedOff confirmed && cluster.Roster.IndexOf(confirmed.Node) is >= 0 and var off)
        {
            _pending[off] = step.Now;
            Answering = Answering.Without(off);
            step.Changed = true;
        }
        else if (input is PeerProbed probed && cluster.Roster.IndexOf(probed.Node) is >= 0 and var other)
        {
            step.Changed |= probed.Answers != Answering.Contains(other);
            Answering = probed.Answers ? Answering.With(other) : Answering.Without(other);
        }
    }

    public void Advance(bool hasLease)
    {
        _leasedSince = hasLease ? Instant.Min(_leasedSince, step.Now) : Instant.Never;
        Answering -= peers.Up;
        foreach (var member in peers.Up)
        {
            _topologyOf[member] = cluster.Topology;
            _grantedUntil[member] = null;
            foreach (var grant in peers[member].Last!.OpenGrants)
                NoteGrant(grant.Node, peers[member].ReceivedAt + LeaseMath.OnAnotherClock(grant.Remaining));
        }

        NextDeadline = Instant.Never;
        if (_pending.Count == 0)
            return;
        foreach (var (other, givenAt) in _pending.ToList())
            Advance(other, givenAt);
    }

    /// <summary>When the node's confirmation takes effect; null: none waits.</summary>
    public Instant? DueAt(int other) => _pending.ContainsKey(other) ? StoppedAt(other, step.Now) : null;

    /// <summary>When a silent node that is only cut off has stopped its services. It moves on while this node has no lease.</summary>
    public Instant StoppedAt(int other, Instant now)
    {
        var peer = peers[other];
        var heardAt = Instant.Max(peer.Last is null ? self.Started : peer.ReceivedAt, peer.CandidateReceivedAt);
        var leaseEnd = peer.Last is { } last ? peer.ReceivedAt + LeaseMath.Grant(last.Lease) : Instant.Past;
        var longest = new[] { cluster.Topology, _topologyOf[other] ?? cluster.Topology }.Max(topology => HoldAndStop(topology, other));
        if (longest == TimeSpan.Zero)
            return leaseEnd;
        leaseEnd = Instant.Max(leaseEnd, Instant.Max(grants.GrantedUntil(other), _grantedUntil[other] ?? Instant.Past));
        // While this node was outside the quorum, the other one may have been inside.
        if (quorum.Exclusive)
            leaseEnd = Instant.Max(leaseEnd, Instant.Min(_leasedSince, now));
        return Instant.Max(leaseEnd, heardAt + cluster.Deadtime) + LeaseMath.OnAnotherClock(longest);
    }

    private void NoteGrant(int node, Instant until)
    {
        if (node >= 0 && !peers.Up.Contains(node))
            _grantedUntil[node] = Instant.Max(_grantedUntil[node] ?? Instant.Past, until);
    }

    private void Advance(int other, Instant givenAt)
    {
        if (SignOfLife(other, givenAt) is { } sign)
        {
            _pending.Remove(other);
            step.Emit(EventKind.FencingFailed, EventSeverity.Error,
                ("target", cluster.Name(other)), ("reason", Sentence.Text(sign)), ("againMs", "0"));
        }
        else if (StoppedAt(other, step.Now) is var due && due > step.Now && !fencer.IsOff(other))
        {
            NextDeadline = Instant.Min(NextDeadline, due);
        }
        else
        {
            _pending.Remove(other);
            fencer.Take(new NodeFenced(cluster.Name(other)));
        }
    }

    private Sentence? SignOfLife(int other, Instant since)
    {
        var heardAt = Instant.Max(peers[other].ReceivedAt, peers[other].CandidateReceivedAt);
        if (other == cluster.Self || peers.Up.Contains(other) || heardAt > since)
            return $"its heartbeats still arrive";
        return Answering.Contains(other) ? (Sentence)$"it answers for a VIP" : null;
    }

    /// <summary>For the slowest group whose start elsewhere awaits a proof. A group stops only after those that follow it.</summary>
    private TimeSpan HoldAndStop(ClusterTopology topology, int other)
    {
        var name = cluster.Name(other);
        var isRemoved = topology.Nodes.All(node => node.Name != name);
        var services = topology.Groups.Where(group => !group.Disabled && GroupServices.AnyIn(group))
            .Where(group => isRemoved || Candidacy.IsCandidate(topology, group, name)).ToList();
        var awaited = services.FindAll(group => HoldLimits.IsProofAwaited(topology, group));
        if (awaited.Count == 0)
            return TimeSpan.Zero;
        var hold = services.Max(group => HoldLimits.Of(topology, group, name, watchdog: TimeSpan.Zero, isSynchronous: _ => true).Length);
        return hold + awaited.Max(group => StopWithFollowers(group, services, topology, other));
    }

    private TimeSpan StopWithFollowers(Group group, List<Group> services, ClusterTopology topology, int node)
    {
        var followers = services.Where(other => other != group && GroupOrder.Follows(other.Name, group.Name, Named));
        return followers.Aggregate(stopLimits.Of(group, node), (sum, follower) => sum + stopLimits.Of(follower, node));

        Group? Named(string name) => topology.Groups.FirstOrDefault(one => one.Name == name);
    }
}
