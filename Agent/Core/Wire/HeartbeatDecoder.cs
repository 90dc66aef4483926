using System.Collections.Immutable;
using System.Text;
using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Wire;

internal ref struct HeartbeatDecoder(ReadOnlySpan<byte> bytes, Roster roster)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;
    private WireReader _reader = new(bytes);
    private RosterTable _indexes;
    private int _nodes;

    /// <summary>Places of the table that something spoke of. All must be: a name for nothing has no place in a packet.</summary>
    private ulong _used = 1;

    private TimeSpan _longestPromise;
    private List<MoveEntry>? _moves;
    private List<FenceEntry>? _fenced;
    private NodeSet _polls;
    private uint _boot;
    private ImmutableArray<ReplicaEntry> _replicas = [];
    private int _release;
    private Range _sequence;
    private Range _fresh;
    private ulong _freshPlaces;
    private List<string>? _strangers;

    /// <summary>Of the packet that was read.</summary>
    public readonly PacketLayout Layout => new(_indexes, _nodes, _sequence, _fresh, _freshPlaces);

    /// <summary>
    /// The short way for a packet that has the bytes of an earlier one but for its sequence, echoes and promises; null when it is no such packet.
    /// </summary>
    public Heartbeat? DecodeLike(Heartbeat earlier, ReadOnlySpan<byte> earlierBytes, in PacketLayout layout)
    {
        (_indexes, _nodes) = (layout.Indexes, layout.Nodes);
        _reader.Expect(earlierBytes[..layout.Sequence.Start]);
        var sequence = Sequence();
        _reader.Expect(earlierBytes[layout.Sequence.End..layout.Fresh.Start]);
        var (echoes, promises) = Fresh();
        _reader.Expect(earlierBytes[layout.Fresh.End..]);
        return _reader.Refusal is null && _reader.AtEnd && _freshPlaces == layout.FreshPlaces
            ? earlier with { Sequence = sequence, Echoes = echoes, OpenGrants = promises }
            : null;
    }

    public Heartbeat? Decode(out string? refusal)
    {
        if (_reader.Byte() != HeartbeatCodec.Version)
            _reader.Refuse(HeartbeatCodec.OtherVersion);
        NodeTable();
        var packet = _reader.Refusal is null ? Body() : null;
        if (!_reader.AtEnd)
            _reader.Refuse(HeartbeatCodec.Malformed);
        if (_indexes[0] < 0)
            _reader.Refuse(HeartbeatCodec.UnknownSender);
        refusal = _reader.Refusal;
        return refusal is null ? packet : null;
    }

    /// <summary>What was added since the first version stands behind the rest, by tag in rising order, each with its length: unknown ones are passed over.</summary>
    private void Additions(List<GroupEntry> groups)
    {
        var last = 0;
        while (_reader.Refusal is null && !_reader.AtEnd)
        {
            var tag = _reader.Byte();
            if (tag <= last)
                _reader.Refuse(HeartbeatCodec.Malformed);
            last = tag;
            var length = (int)_reader.Number(HeartbeatCodec.MaxLength);
            if (length == 0 && tag is <= HeartbeatAdditions.Migrations or HeartbeatAdditions.Probes)
                _reader.Refuse(HeartbeatCodec.Malformed); // an empty list is left out
            var end = _reader.Position + length;
            switch (tag)
            {
                case HeartbeatAdditions.LongestGrant: _longestPromise = _reader.Duration(); break;
                case HeartbeatAdditions.Moves: Moves(groups, end); break;
                case HeartbeatAdditions.Fenced: Fenced(end); break;
                case HeartbeatAdditions.Polls: _polls = Known(_reader.Mask(_nodes)); break;
                case HeartbeatAdditions.Boot: _boot = (uint)_reader.Number(uint.MaxValue); break;
                case HeartbeatAdditions.Release: _release = _reader.Below(ReleaseFlags.Known + 1); break;
                case HeartbeatAdditions.Conditions: Conditions(groups, end); break;
                case HeartbeatAdditions.Migrations: Migrations(groups, end); break;
                case HeartbeatAdditions.Replicas: _replicas = ReplicaCodec.Read(ref _reader, end); break;
                case HeartbeatAdditions.Probes: Probes(groups, end); break;
                default: _reader.Take(length); break;
            }

            if (_reader.Position != end)
                _reader.Refuse(HeartbeatCodec.Malformed);
        }
    }

    private void Moves(List<GroupEntry> groups, int end)
    {
        _moves = [];
        var seen = default(GroupSet);
        while (_reader.Refusal is null && _reader.Position < end)
        {
            var group = _reader.Below(groups.Count);
            if (!seen.Add(group))
                _reader.Refuse(HeartbeatCodec.Malformed);
            var number = _reader.Number();
            if (Target(out var target) && _reader.Refusal is null)
                _moves.Add(new MoveEntry(groups[group].Group, number, target));
        }
    }

    private void Conditions(List<GroupEntry> groups, int end)
    {
        for (var last = -1; _reader.Refusal is null && _reader.Position < end;)
        {
            var group = _reader.Below(groups.Count);
            var state = (EligibilityState)_reader.Below((int)EligibilityState.Settling + 1);
            var zigzag = (int)_reader.Number(2 * Eligibility.MostWeight);
            var eligibility = new Eligibility(state, (zigzag >> 1) ^ -(zigzag & 1), (int)_reader.Number(Eligibility.MostCause));
            if (group <= last || eligibility == default)
                _reader.Refuse(HeartbeatCodec.Malformed);
            if (_reader.Refusal is null)
                groups[group] = groups[group] with { Eligibility = eligibility };
            last = group;
        }
    }

    private void Probes(List<GroupEntry> groups, int end)
    {
        for (var last = -1; _reader.Refusal is null && _reader.Position < end;)
        {
            var group = _reader.Below(groups.Count);
            var state = (ProbeState)_reader.Below((int)ProbeState.Pending + 1);
            var probe = new ProbeEntry(state, (uint)_reader.Number(uint.MaxValue), (int)_reader.Number(ProbeEntry.AllCopies));
            if (group <= last || probe == default)
                _reader.Refuse(HeartbeatCodec.Malformed);
            if (_reader.Refusal is null)
                groups[group] = groups[group] with { Probe = probe };
            last = group;
        }
    }

    private void Migrations(List<GroupEntry> groups, int end)
    {
        for (var last = -1; _reader.Refusal is null && _reader.Position < end;)
        {
            var group = _reader.Below(groups.Count);
            var migration =
                new MigrationEntry((MigrationState)_reader.Below((int)MigrationState.Failed + 1), (uint)_reader.Number(uint.MaxValue));
            if (group <= last || migration.State == MigrationState.None)
                _reader.Refuse(HeartbeatCodec.Malformed);
            if (_reader.Refusal is null)
                groups[group] = groups[group] with { Migration = migration };
            last = group;
        }
    }

    private void Fenced(int end)
    {
        _fenced = [];
        ulong seen = 0;
        while (_reader.Refusal is null && _reader.Position < end)
        {
            var word = new FenceEntry(NewPlace(ref seen), _reader.Fixed(), _reader.Below(2) == 1, _reader.Duration());
            if (word.Node >= 0)
                _fenced.Add(word);
        }
    }

    private readonly ulong AllPlaces => _nodes == 64 ? ulong.MaxValue : (1UL << _nodes) - 1;

    private void NodeTable()
    {
        var count = _reader.Byte();
        if (count is 0 or > HeartbeatCodec.MaxNodes)
            _reader.Refuse(HeartbeatCodec.Malformed);
        Span<int> starts = stackalloc int[HeartbeatCodec.MaxNodes];
        Span<int> lengths = stackalloc int[HeartbeatCodec.MaxNodes];
        for (; _nodes < count && _reader.Refusal is null; _nodes++)
        {
            var name = _reader.Name();
            (starts[_nodes], lengths[_nodes]) = (_reader.Position - name.Length, name.Length);
            for (var i = 0; i < _nodes; i++)
            {
                if (_bytes.Slice(starts[i], lengths[i]).SequenceEqual(name))
                    _reader.Refuse(HeartbeatCodec.Malformed);
            }

            _indexes[_nodes] = (sbyte)roster.IndexOf(name);
            if (_indexes[_nodes] < 0)
                (_strangers ??= []).Add(Encoding.UTF8.GetString(name));
        }
    }

    private Heartbeat Body()
    {
        var flags = _reader.Below(HeartbeatFlags.Known + 1);
        var incarnation = _reader.Fixed();
        var sequence = Sequence();
        var revision = (long)_reader.Number(long.MaxValue);
        var revisionHash = _reader.Fixed();
        var lease = _reader.Duration();
        var highestTerm = _reader.Number();
        var up = Known(_reader.Mask(_nodes));
        var partition = Known(_reader.Mask(_nodes));
        var pingScore = _reader.FixedShort();
        var watchdog = (flags & HeartbeatFlags.Watchdog) != 0 ? _reader.Duration() : TimeSpan.Zero;
        if ((flags & HeartbeatFlags.Watchdog) != 0 && watchdog == TimeSpan.Zero)
            _reader.Refuse(HeartbeatCodec.Malformed);
        var votes = Votes();
        var accepted = ReadView();
        var proposed = (flags & HeartbeatFlags.SameView) != 0 ? accepted : ReadView();
        if ((flags & HeartbeatFlags.SameView) == 0 && proposed == accepted)
            _reader.Refuse(HeartbeatCodec.Malformed);
        var (echoes, promises) = Fresh();
        var groups = Groups();
        var orders = Orders(groups);
        if (_used != AllPlaces) // before the additions, which an older agent passes over
            _reader.Refuse(HeartbeatCodec.Malformed);
        Additions(groups);
        return new Heartbeat
        {
            Sender = _indexes[0],
            Incarnation = incarnation,
            Sequence = sequence,
            Revision = revision,
            RevisionHash = revisionHash,
            Lease = lease,
            HighestTerm = highestTerm,
            Accepted = Known(accepted),
            Proposed = Known(proposed),
            Up = up,
            Partition = partition,
            Standby = (flags & HeartbeatFlags.Standby) != 0,
            FenceMe = (flags & HeartbeatFlags.FenceMe) != 0,
            ShutDown = (flags & HeartbeatFlags.ShutDown) != 0,
            Watchdog = watchdog,
            ReachesPing = (flags & HeartbeatFlags.ReachesPing) != 0,
            VotesClosed = (flags & HeartbeatFlags.VotesClosed) != 0,
            Votes = votes,
            PingScore = pingScore,
            Echoes = echoes,
            OpenGrants = promises,
            LeaseReleased = (_release & ReleaseFlags.Released) != 0,
            AcceptsRelease = (_release & ReleaseFlags.Accepts) != 0,
            Groups = [.. groups],
            Orders = [.. orders],
            LongestGrant = _longestPromise,
            Moves = _moves?.ToImmutableArray() ?? [],
            Fenced = _fenced?.ToImmutableArray() ?? [],
            Polls = _polls,
            Boot = _boot,
            Replicas = _replicas,
            UnknownNodes = _strangers?.ToImmutableArray() ?? [],
        };
    }

    private ulong Sequence()
    {
        var (start, sequence) = (_reader.Position, _reader.Number());
        _sequence = start.._reader.Position;
        return sequence;
    }

    private (ImmutableArray<Echo> Echoes, ImmutableArray<OpenGrant> OpenGrants) Fresh()
    {
        var (start, echoes, promises) = (_reader.Position, Echoes(), OpenGrants());
        _fresh = start.._reader.Position;
        return (echoes, promises);
    }

    private VoteState Votes()
    {
        var since = _reader.Number();
        var agreed = Rule();
        var pendingTerm = _reader.Number();
        return new VoteState(since, agreed, pendingTerm, pendingTerm > 0 ? Rule() : null);
    }

    /// <summary>Votes of nodes unknown here count in the total and never answer.</summary>
    private QuorumRule Rule()
    {
        var revision = (long)_reader.Number(long.MaxValue);
        var traits = (QuorumTraits)_reader.Below(8);
        var elsewhere = (int)_reader.Number(1_000_000);
        var places = _reader.Mask(_nodes);
        _used |= places;
        var voters = new List<(int, int)>(_nodes);
        foreach (var place in new NodeSet(places))
        {
            var votes = (int)_reader.Number(1_000);
            if (votes == 0)
                _reader.Refuse(HeartbeatCodec.Malformed);
            if (_indexes[place] >= 0)
                voters.Add((_indexes[place], votes));
            else
                elsewhere += votes;
        }

        return new QuorumRule(revision, traits, elsewhere, voters);
    }

    /// <summary>In places of the table.</summary>
    private View ReadView()
    {
        var term = _reader.Number();
        if (term == 0)
            return View.None;
        var proposer = _reader.Below(_nodes);
        _used |= 1UL << proposer;
        var id = new ViewId(term, proposer, _reader.Fixed());
        var members = _reader.Mask(_nodes);
        _used |= members;
        return new View(id, new NodeSet(members));
    }

    private View Known(View places)
    {
        if (places.Id.IsNone)
            return View.None;
        var members = Known(places.Members.Bits);
        return _indexes[places.Id.Proposer] < 0 || members.Count != places.Members.Count
            ? View.None
            : new View(places.Id with { Proposer = _indexes[places.Id.Proposer] }, members);
    }

    private NodeSet Known(ulong places)
    {
        _used |= places;
        var set = NodeSet.None;
        foreach (var place in new NodeSet(places))
        {
            if (_indexes[place] >= 0)
                set = set.With(_indexes[place]);
        }

        return set;
    }

    /// <summary>A node of the table that this list has not named yet.</summary>
    private int NewPlace(ref ulong seen)
    {
        var place = _reader.Below(_nodes);
        if ((seen >> place & 1) != 0)
            _reader.Refuse(HeartbeatCodec.Malformed);
        seen |= 1UL << place;
        _used |= 1UL << place;
        return _indexes[place];
    }

    private ImmutableArray<Echo> Echoes()
    {
        var count = _reader.Below(HeartbeatCodec.MaxNodes + 1);
        Span<Echo> echoes = stackalloc Echo[count];
        var known = 0;
        ulong seen = 0;
        for (var i = 0; i < count && _reader.Refusal is null; i++)
        {
            var peer = NewPlace(ref seen);
            var echo = new Echo(peer, _reader.Fixed(), _reader.Number(), _reader.Below(2) == 1, _reader.Duration(), _reader.Byte());
            if (peer >= 0)
                echoes[known++] = echo;
        }

        _freshPlaces |= seen;
        return ImmutableArray.Create(echoes[..known]);
    }

    private ImmutableArray<OpenGrant> OpenGrants()
    {
        var count = _reader.Below(HeartbeatCodec.MaxNodes + 1);
        Span<OpenGrant> promises = stackalloc OpenGrant[count];
        var known = 0;
        ulong seen = 0;
        for (var i = 0; i < count && _reader.Refusal is null; i++)
        {
            var promise = new OpenGrant(NewPlace(ref seen), _reader.Duration());
            if (promise.Node >= 0)
                promises[known++] = promise;
        }

        _freshPlaces |= seen;
        return ImmutableArray.Create(promises[..known]);
    }

    private List<GroupEntry> Groups()
    {
        var count = _reader.Below(HeartbeatCodec.MaxGroups + 1);
        var groups = new List<GroupEntry>(count);
        var ascending = true;
        for (var i = 0; i < count && _reader.Refusal is null; i++)
        {
            var name = Encoding.UTF8.GetString(_reader.Name());
            ascending &= i == 0 || string.CompareOrdinal(groups[^1].Group, name) < 0;
            if (!ascending && Names(groups, name))
                _reader.Refuse(HeartbeatCodec.Malformed);
            var state = (GroupState)_reader.Below((int)GroupState.Blocked + 1);
            groups.Add(new GroupEntry(name, state, _reader.Number(), (uint)_reader.Number(uint.MaxValue), (int)_reader.Number(int.MaxValue))
            {
                Hash = (uint)_reader.Number(uint.MaxValue),
            });
        }

        return groups;
    }

    private List<Order> Orders(List<GroupEntry> groups)
    {
        var count = _reader.Below(HeartbeatCodec.MaxGroups + 1);
        var orders = new List<Order>(count);
        var seen = default(GroupSet);
        var others = new List<string>();
        for (var i = 0; i < count && _reader.Refusal is null; i++)
        {
            var place = _reader.Below(groups.Count + 1);
            var worded = place < groups.Count;
            var group = worded ? groups[place].Group : Encoding.UTF8.GetString(_reader.Name());
            if (worded ? !seen.Add(place) : others.Contains(group) || Names(groups, group))
                _reader.Refuse(HeartbeatCodec.Malformed);
            if (!worded)
                others.Add(group);
            var number = (uint)_reader.Number(uint.MaxValue);
            var known = Target(out var target);
            var holds = (uint)_reader.Number(uint.MaxValue);
            if (known)
                orders.Add(new Order(group, number, target) { Hash = holds });
        }

        return orders;
    }

    private static bool Names(List<GroupEntry> groups, string name)
    {
        foreach (var word in groups)
        {
            if (word.Group == name)
                return true;
        }

        return false;
    }

    /// <summary>False when it is a node unknown here.</summary>
    private bool Target(out int target)
    {
        target = -1;
        var place = _reader.Byte();
        if (place == HeartbeatFlags.Nowhere)
            return true;
        if (place >= _nodes)
        {
            _reader.Refuse(HeartbeatCodec.Malformed);
            return false;
        }

        _used |= 1UL << place;
        target = _indexes[place];
        return target >= 0;
    }
}
