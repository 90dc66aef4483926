using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Quorum;

/// <summary>
/// Promises given and the lease they make. Whom I support I promise to let alone until the lease it asked for is surely over;
/// what others promise me is my right to run.
/// </summary>
internal sealed class LeaseGrants
{
    private readonly NodeContext _node;
    private readonly Grants[] _promised = new Grants[Roster.Capacity];
    private readonly Instant[] _forgotten = new Instant[Roster.Capacity];
    private Instant _quarantine;
    private readonly Instant[] _ends = new Instant[Roster.Capacity];
    private NodeSet _namesOnDisk;
    private NodeSet _namesAsked;
    private TimeSpan _longestOnDisk;
    private TimeSpan _longestAsked;

    /// <param name="longestOnDisk">The longest promise that was written; zero when nothing was.</param>
    /// <param name="promised">To whom a promise may be open, by name.</param>
    /// <param name="quarantine">How long after the start everyone is taken to hold a promise.</param>
    public LeaseGrants(NodeContext node, TimeSpan longestOnDisk, IReadOnlyList<string> promised, TimeSpan quarantine)
    {
        _node = node;
        _longestOnDisk = longestOnDisk;
        _namesOnDisk = _namesAsked = Places(promised);
        // What was promised before the restart is forgotten: everyone is taken to hold the longest promise ever given.
        Array.Fill(_promised, Grants.None);
        Array.Fill(_forgotten, Instant.Never);
        _quarantine = node.Started + quarantine;
    }

    /// <summary>
    /// Promises may be open of which the disk knows nothing: others have to tell how long they once were. It is said on disk too, because another
    /// start meanwhile has to wait as long.
    /// </summary>
    public bool GrantsUnknown { get; set; }

    /// <summary>True once, when all that was forgotten is over. Not before the first view: until then nobody may have told how long that is.</summary>
    public bool HasWaited(View accepted)
    {
        if (!GrantsUnknown || accepted.Id.IsNone || ForgottenUntil() > _node.Now)
            return false;
        GrantsUnknown = false;
        return true;
    }

    private Instant ForgottenUntil()
    {
        var latest = Instant.Past;
        foreach (var other in _node.Known.Without(_node.Self))
            latest = Instant.Max(latest, Instant.Min(_forgotten[other], _quarantine));
        return latest;
    }

    /// <summary>Nodes whose packets are echoed with support.</summary>
    public NodeSet Granted { get; private set; }

    /// <summary>
    /// Nodes whose last life is on disk, or is being written. Their names are left out there, so that an older agent, which drops such
    /// records, also writes before it supports one of them.
    /// </summary>
    public NodeSet Absent { get; set; }

    /// <summary>These, and those whose record may not be erased yet: none is promised anything.</summary>
    public NodeSet Withheld { get; set; }

    /// <summary>Until when this node takes part in no takeover from another.</summary>
    public Instant PromisedUntil(int other) => Instant.Max(_promised[other].Until, Instant.Min(_forgotten[other], _quarantine));

    /// <summary>
    /// A live packet of the peer, which has heard this incarnation: no lease that it still holds is longer than the one it asks for,
    /// so a forgotten promise cannot be either.
    /// </summary>
    public void Heard(int other, Heartbeat packet)
    {
        var before = PromisedUntil(other);
        _promised[other] = _promised[other].After(packet);
        if (before > _node.Now && PromisedUntil(other) < before)
            _node.Changed = true; // the coordinator may be waiting for this grant
        _forgotten[other] = Instant.Min(_forgotten[other], _node.Now + LeaseMath.Grant(packet.Lease));
        if (GrantsUnknown)
            _quarantine = Instant.Max(_quarantine, _node.Started + (packet.LongestGrant > TimeSpan.Zero ? packet.LongestGrant : LeaseMath.Grant(packet.Lease)));
    }

    /// <summary>A promise that an earlier process of this agent gave.</summary>
    public void Keep(int other, Instant until) => _promised[other] = Grants.None with { Earlier = until };

    public void Persisted(StatePersisted state)
    {
        _longestOnDisk = state.LongestGrant > _longestOnDisk ? state.LongestGrant : _longestOnDisk;
        _namesOnDisk = Places(state.Grantees);
    }

    /// <summary>True when a name must be written before its node can be supported: a restart must know whom it may have promised something.</summary>
    public bool NamesWanted()
    {
        if ((_node.Nodes - Absent).IsSubsetOf(_namesAsked) && (_namesAsked & Absent).IsEmpty)
            return false;
        _namesAsked = _node.Nodes - Absent;
        foreach (var other in _node.Known - _node.Nodes)
        {
            if (PromisedUntil(other) > _node.Now)
                _namesAsked = _namesAsked.With(other);
        }

        return true;
    }

    /// <summary>As last written, or being written.</summary>
    public IReadOnlyList<string> Names => Roster.Names(_namesAsked);

    private Roster Roster => _node.Roster;

    private NodeSet Places(IReadOnlyList<string> names)
    {
        var places = NodeSet.None;
        foreach (var name in names)
        {
            if (Roster.IndexOf(name) is >= 0 and var place)
                places = places.With(place);
        }

        return places;
    }

    /// <summary>The longest promise that must be on disk before it is given; zero when it is, or is being written.</summary>
    public TimeSpan LongestWanted()
    {
        // Beforehand: a short lease would end while the longer one for a restart waits for this disk.
        var longest = LeaseMath.Grant(_node.Deadtime > LeaseMath.ForRestart ? _node.Deadtime : LeaseMath.ForRestart);
        foreach (var other in _node.Up)
        {
            if (LeaseMath.Grant(_node.Peer(other).Last!.Lease) is var asked && asked > longest)
                longest = asked;
        }

        if (longest <= _longestOnDisk || longest <= _longestAsked)
            return TimeSpan.Zero;
        _longestAsked = longest;
        return longest;
    }

    /// <summary>The longest promise written or being written.</summary>
    public TimeSpan Longest => _longestAsked > _longestOnDisk ? _longestAsked : _longestOnDisk;

    /// <summary>
    /// Follows the accepted view. A node that is new in it is supported only when every other node with an open promise has accepted the
    /// same view: else it could keep a lease alive with my help while a node of my former view, on my earlier word, takes over from it.
    /// </summary>
    public void Follow(View accepted, Func<int, bool> acceptedBy)
    {
        var before = Granted;
        Granted &= accepted.Members;
        var added = accepted.Members.Without(_node.Self) - Granted;
        foreach (var other in added)
        {
            if (NobodyElseIsPromised(other, accepted, acceptedBy))
                Granted = Granted.With(other);
        }

        if (Granted != before)
            _node.Changed = true;
    }

    /// <summary>When the next promise ends that may keep a new member from being supported, or the wait of a start without memory.</summary>
    public Instant NextRelease()
    {
        var next = GrantsUnknown && ForgottenUntil() > _node.Now ? ForgottenUntil() : Instant.Never;
        foreach (var other in _node.Known.Without(_node.Self))
        {
            if (PromisedUntil(other) > _node.Now && !Granted.Contains(other))
                next = Instant.Min(next, PromisedUntil(other));
        }

        return next;
    }

    private bool NobodyElseIsPromised(int added, View accepted, Func<int, bool> acceptedBy)
    {
        foreach (var other in _node.Known.Without(_node.Self).Without(added))
        {
            if (PromisedUntil(other) > _node.Now && !(accepted.Members.Contains(other) && acceptedBy(other)))
                return false;
        }

        return true;
    }

    /// <summary>True when the packet may be answered with support, which then is promised.</summary>
    public bool TryGrant(int other, Heartbeat packet, Instant heardAt)
    {
        if (packet.LeaseReleased)
            return false;
        if (!Granted.Contains(other) || !(_namesOnDisk - Withheld).Contains(other) || !_node.Quorum.Counts(packet.Votes))
            return false;
        var promise = LeaseMath.Grant(packet.Lease);
        if (promise > _longestOnDisk)
            return false;
        _promised[other] = _promised[other].With(packet, heardAt + promise);
        return true;
    }

    /// <summary>Until when this node may run groups: the latest packet that a quorum echoed with support, plus the lease.</summary>
    public Instant LeaseEnd(bool accepted) => Lease(accepted, inView: false, ViewId.None);

    /// <summary>The same from echoes given in one view alone: what a start needs.</summary>
    public Instant LeaseEndIn(ViewId view) => Lease(accepted: true, inView: true, view);

    private Instant Lease(bool accepted, bool inView, ViewId view)
    {
        var supporters = accepted ? NodeSet.Of(_node.Self) : NodeSet.None;
        _ends[_node.Self] = _node.Sent.LeaseEnd(_node.Sent.Next - 1); // a node hears its own packets
        foreach (var other in _node.Known.Without(_node.Self))
        {
            var peer = _node.Peer(other);
            var end = !inView ? peer.SupportedUntil : peer.SupportedView == view ? peer.SupportedInViewUntil : Instant.Past;
            if (end == Instant.Past)
                continue;
            supporters = supporters.With(other);
            _ends[other] = end;
        }

        return _node.Quorum.LatestWithQuorum(supporters, _ends);
    }
}
