using ClusterPortal.Agent.Core.Configuration;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Quorum;

/// <summary>
/// A grant commits this node not to join a takeover from the grantee until the requested lease has expired. Grants from a quorum form this
/// node's lease.
/// </summary>
internal sealed class LeaseGrants
{
    private readonly StepContext _step;
    private readonly ClusterConfig _cluster;
    private readonly LocalNode _self;
    private readonly PeerTable _peers;
    private readonly Electorate _quorum;
    private readonly WatchdogRecords _watchdogs;
    private readonly Grants[] _given = new Grants[Roster.Capacity];
    private readonly Instant[] _forgotten = new Instant[Roster.Capacity];
    private Instant _quarantine;
    private readonly Instant[] _ends = new Instant[Roster.Capacity];
    private NodeSet _namesOnDisk;
    private NodeSet _namesRequested;
    private TimeSpan _longestOnDisk;
    private TimeSpan _longestRequested;

    /// <param name="longestOnDisk">The longest grant on disk; zero if there is none.</param>
    /// <param name="grantees">The nodes that may hold an open grant.</param>
    /// <param name="quarantine">How long after the start every node is assumed to hold a grant.</param>
    public LeaseGrants(
        StepContext step, ClusterConfig cluster, LocalNode self, PeerTable peers, Electorate quorum, WatchdogRecords watchdogs,
        TimeSpan longestOnDisk, IReadOnlyList<string> grantees, TimeSpan quarantine)
    {
        (_step, _cluster, _self, _peers, _quorum) = (step, cluster, self, peers, quorum);
        (_watchdogs, _longestOnDisk) = (watchdogs, longestOnDisk);
        _namesOnDisk = _namesRequested = IndexesOf(grantees);
        // A restart forgets the grants, so every node is assumed to hold the longest one ever given.
        Array.Fill(_given, Grants.None);
        Array.Fill(_forgotten, Instant.Never);
        _quarantine = self.Started + quarantine;
    }

    /// <summary>
    /// Grants may be open whose length is not on disk, so the peers have to report it. This is stored too, because another restart must
    /// wait as long.
    /// </summary>
    public bool GrantsUnknown { get; set; }

    /// <summary>
    /// True once, when all forgotten grants have expired. Not before the first view: until then no peer may have reported their length.
    /// </summary>
    public bool HasWaited(View accepted)
    {
        if (!GrantsUnknown || accepted.Id.IsNone || ForgottenUntil() > _step.Now)
            return false;
        GrantsUnknown = false;
        return true;
    }

    private Instant ForgottenUntil()
    {
        var latest = Instant.Past;
        foreach (var other in _cluster.Known.Without(_cluster.Self))
            latest = Instant.Max(latest, Instant.Min(_forgotten[other], _quarantine));
        return latest;
    }

    /// <summary>The nodes whose packets this node grants.</summary>
    public NodeSet Grantees { get; private set; }

    /// <summary>
    /// Nodes whose absence is on disk, or is being written. They are left out of the stored grantees, so that an older agent, which drops
    /// such records, also writes before it grants to one.
    /// </summary>
    public NodeSet Absent { get; set; }

    /// <summary><see cref="Absent"/>, and the nodes whose record is still being erased. None gets a grant.</summary>
    public NodeSet Withheld { get; set; }

    /// <summary>Until when this node joins no takeover from the other.</summary>
    public Instant GrantedUntil(int other) => Instant.Max(_given[other].Until, Instant.Min(_forgotten[other], _quarantine));

    /// <summary>
    /// The same for the next process, without the rest of initdead. That process begins its own, which the peer's first packet ends.
    /// </summary>
    public Instant ToHandOver(int other) =>
        GrantsUnknown ? GrantedUntil(other) : Instant.Max(_given[other].Until, Instant.Min(GrantedUntil(other), _self.Started + Longest));

    /// <summary>
    /// For an accepted packet. No lease that the peer holds is longer than the one that it requests, which also bounds a forgotten grant.
    /// </summary>
    public void Received(int other, Heartbeat packet)
    {
        var before = GrantedUntil(other);
        _given[other] = _given[other].After(packet);
        if (before > _step.Now && GrantedUntil(other) < before)
            _step.Changed = true; // the coordinator may be waiting for this grant
        _forgotten[other] = Instant.Min(_forgotten[other], _step.Now + LeaseMath.Grant(packet.Lease));
        if (GrantsUnknown)
            _quarantine = Instant.Max(_quarantine,
                _self.Started + (packet.LongestGrant > TimeSpan.Zero ? packet.LongestGrant : LeaseMath.Grant(packet.Lease)));
    }

    /// <summary>A grant that the previous process gave, or a lease that rests on the node's own vote.</summary>
    public void Inherit(int other, Instant until) => _given[other] = Grants.None with { Earlier = until };

    public void Persisted(StatePersisted state)
    {
        _longestOnDisk = state.LongestGrant > _longestOnDisk ? state.LongestGrant : _longestOnDisk;
        _namesOnDisk = IndexesOf(state.Grantees);
    }

    /// <summary>
    /// True when the grantees must be written. A node gets no grant until its name is on disk, so that a restart knows whom to wait for.
    /// </summary>
    public bool NamesWanted()
    {
        if ((_cluster.Nodes - Absent).IsSubsetOf(_namesRequested) && (_namesRequested & Absent).IsEmpty)
            return false;
        _namesRequested = _cluster.Nodes - Absent;
        foreach (var other in _cluster.Known - _cluster.Nodes)
        {
            if (GrantedUntil(other) > _step.Now)
                _namesRequested = _namesRequested.With(other);
        }

        return true;
    }

    /// <summary>As last written, or being written.</summary>
    public IReadOnlyList<string> Names => Roster.Names(_namesRequested);

    private Roster Roster => _cluster.Roster;

    private NodeSet IndexesOf(IReadOnlyList<string> names)
    {
        var indexes = NodeSet.None;
        foreach (var name in names)
        {
            if (Roster.IndexOf(name) is >= 0 and var index)
                indexes = indexes.With(index);
        }

        return indexes;
    }

    /// <summary>A grant's length must be on disk before it is given. Returns the length to write; zero if none is needed.</summary>
    public TimeSpan LongestWanted()
    {
        // Beforehand: a short lease would end while the longer one for a restart waits for this disk.
        var longest = LeaseMath.Grant(_cluster.Deadtime > LeaseMath.ForRestart ? _cluster.Deadtime : LeaseMath.ForRestart);
        foreach (var other in _peers.Up)
        {
            if (LeaseMath.Grant(_peers[other].Last!.Lease) is var requested && requested > longest)
                longest = requested;
        }

        if (longest <= _longestOnDisk || longest <= _longestRequested)
            return TimeSpan.Zero;
        _longestRequested = longest;
        return longest;
    }

    /// <summary>The longest grant that is written, or being written.</summary>
    public TimeSpan Longest => _longestRequested > _longestOnDisk ? _longestRequested : _longestOnDisk;

    /// <summary>
    /// A new member of the view gets grants only once every other node with an open grant has accepted that view. Otherwise this node
    /// could renew its lease while a member of the former view takes over from it, relying on this node's earlier report.
    /// </summary>
    public void ApplyView(View accepted, Func<int, bool> acceptedBy)
    {
        var before = Grantees;
        Grantees &= accepted.Members;
        var added = accepted.Members.Without(_cluster.Self) - Grantees;
        foreach (var other in added)
        {
            if (NoOtherGrantIsOpen(other, accepted, acceptedBy))
                Grantees = Grantees.With(other);
        }

        if (Grantees != before)
            _step.Changed = true;
    }

    /// <summary>When the next grant expires that may hold a new member back, or the wait of a start without stored state ends.</summary>
    public Instant NextExpiry()
    {
        var next = GrantsUnknown && ForgottenUntil() > _step.Now ? ForgottenUntil() : Instant.Never;
        foreach (var other in _cluster.Known.Without(_cluster.Self))
        {
            if (GrantedUntil(other) > _step.Now && !Grantees.Contains(other))
                next = Instant.Min(next, GrantedUntil(other));
        }

        return next;
    }

    private bool NoOtherGrantIsOpen(int added, View accepted, Func<int, bool> acceptedBy)
    {
        foreach (var other in _cluster.Known.Without(_cluster.Self).Without(added))
        {
            if (GrantedUntil(other) > _step.Now && !(accepted.Members.Contains(other) && acceptedBy(other)))
                return false;
        }

        return true;
    }

    /// <summary>True if the packet may be granted. The grant is then recorded.</summary>
    public bool TryGrant(int other, Heartbeat packet, Instant receivedAt)
    {
        if (packet.LeaseReleased)
            return false;
        if (!Grantees.Contains(other) || !(_namesOnDisk - Withheld).Contains(other) || !_quorum.MayGrantTo(packet.Votes))
            return false;
        if (!_watchdogs.MayGrant(packet))
            return false;
        var length = LeaseMath.Grant(packet.Lease);
        if (length > _longestOnDisk)
            return false;
        _given[other] = _given[other].With(packet, receivedAt + length);
        return true;
    }

    /// <summary>The end of the lease: that which the latest packet granted by a quorum requested.</summary>
    public Instant LeaseEnd(bool ownVote) => Lease(ownVote, inView: false, ViewId.None);

    /// <summary>The same from grants given in one view, which a start needs.</summary>
    public Instant LeaseEndIn(ViewId view) => Lease(ownVote: true, inView: true, view);

    private Instant Lease(bool ownVote, bool inView, ViewId view)
    {
        var granters = ownVote ? NodeSet.Of(_cluster.Self) : NodeSet.None;
        _ends[_cluster.Self] = _peers.Sent.LeaseEnd(_peers.Sent.Next - 1); // a node grants its own packets
        foreach (var other in _cluster.Known.Without(_cluster.Self))
        {
            var peer = _peers[other];
            var end = !inView ? peer.LeaseUntil : peer.GrantView == view ? peer.LeaseInViewUntil : Instant.Past;
            if (end == Instant.Past)
                continue;
            granters = granters.With(other);
            _ends[other] = end;
        }

        return _quorum.LatestWithQuorum(granters, _ends);
    }
}
