using System.Collections.Immutable;
using System.Text;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Wire;

internal ref struct HeartbeatDecoder(ReadOnlySpan<byte> bytes, Roster roster)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;
    private WireReader _reader = new(bytes);
    private NodeTableReader _nodes;
    private Range _sequence;
    private Range _fresh;
    private ulong _freshPlaces;

    /// <summary>Of the packet that was read.</summary>
    public readonly PacketLayout Layout => new(_nodes.Indexes, _nodes.Count, _sequence, _fresh, _freshPlaces);

    /// <summary>
    /// The fast path for a packet that differs from an earlier one only in its sequence, echoes and open grants; null for any other.
    /// </summary>
    public Heartbeat? DecodeLike(Heartbeat earlier, ReadOnlySpan<byte> earlierBytes, in PacketLayout layout)
    {
        _nodes = new NodeTableReader(layout.Indexes, layout.Nodes);
        _reader.Expect(earlierBytes[..layout.Sequence.Start]);
        var sequence = Sequence();
        _reader.Expect(earlierBytes[layout.Sequence.End..layout.Fresh.Start]);
        var (echoes, grants) = Fresh();
        _reader.Expect(earlierBytes[layout.Fresh.End..]);
        return _reader.Refusal is null && _reader.AtEnd && _freshPlaces == layout.FreshPlaces
            ? earlier with { Sequence = sequence, Echoes = echoes, OpenGrants = grants }
            : null;
    }

    public Heartbeat? Decode(out string? refusal)
    {
        if (_reader.Byte() != HeartbeatCodec.Version)
            _reader.Refuse(HeartbeatCodec.OtherVersion);
        _nodes.Read(ref _reader, _bytes, roster);
        var packet = _reader.Refusal is null ? Body() : null;
        if (!_reader.AtEnd)
            _reader.Refuse(HeartbeatCodec.Malformed);
        if (_nodes[0] < 0)
            _reader.Refuse(HeartbeatCodec.UnknownSender);
        refusal = _reader.Refusal;
        return refusal is null ? packet : null;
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
        var up = _nodes.Nodes(ref _reader);
        var partition = _nodes.Nodes(ref _reader);
        var pingScore = _reader.FixedShort();
        var watchdog = (flags & HeartbeatFlags.Watchdog) != 0 ? WatchdogTimeout() : TimeSpan.Zero;
        var votes = Votes();
        var accepted = ReadView();
        var proposed = (flags & HeartbeatFlags.SameView) != 0 ? accepted : ViewOtherThan(accepted);
        var (echoes, grants) = Fresh();
        var groups = Groups();
        var orders = Orders(groups);
        var additions = ReadAdditions(groups);
        return new Heartbeat
        {
            Sender = _nodes[0],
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
            OpenGrants = grants,
            LeaseReleased = additions.LeaseReleased,
            AcceptsRelease = additions.AcceptsRelease,
            Groups = [.. groups],
            Orders = [.. orders],
            LongestGrant = additions.LongestGrant,
            Moves = additions.Moves,
            Fenced = additions.Fenced,
            FenceOrders = additions.FenceOrders,
            Polls = additions.Polls,
            Boot = additions.Boot,
            LongestStop = additions.LongestStop,
            Standstill = additions.Standstill,
            Replicas = additions.Replicas,
            Attributes = additions.Attributes,
            Watchdogs = additions.Watchdogs,
            UnknownNodes = _nodes.Unknown,
        };
    }

    /// <summary>The body alone must use the whole table of nodes, because an older agent passes over the additions.</summary>
    private Additions ReadAdditions(List<GroupEntry> groups)
    {
        if (!_nodes.AllUsed)
            _reader.Refuse(HeartbeatCodec.Malformed);
        return AdditionsCodec.Read(ref _reader, ref _nodes, groups);
    }

    private View ViewOtherThan(View accepted)
    {
        var view = ReadView();
        if (view == accepted)
            _reader.Refuse(HeartbeatCodec.Malformed);
        return view;
    }

    private TimeSpan WatchdogTimeout()
    {
        var timeout = _reader.Duration();
        if (timeout == TimeSpan.Zero)
            _reader.Refuse(HeartbeatCodec.Malformed);
        return timeout;
    }

    private ulong Sequence()
    {
        var (start, sequence) = (_reader.Position, _reader.Number());
        _sequence = start.._reader.Position;
        return sequence;
    }

    private (ImmutableArray<Echo> Echoes, ImmutableArray<OpenGrant> OpenGrants) Fresh()
    {
        var (start, echoes, grants) = (_reader.Position, Echoes(), OpenGrants());
        _fresh = start.._reader.Position;
        return (echoes, grants);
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
        var unknownVotes = (int)_reader.Number(1_000_000);
        var places = _nodes.Places(ref _reader);
        var voters = new List<(int, int)>(_nodes.Count);
        foreach (var place in places)
        {
            var votes = (int)_reader.Number(1_000);
            if (votes == 0)
                _reader.Refuse(HeartbeatCodec.Malformed);
            if (_nodes[place] >= 0)
                voters.Add((_nodes[place], votes));
            else
                unknownVotes += votes;
        }

        return new QuorumRule(revision, traits, unknownVotes, voters);
    }

    /// <summary>In places of the table.</summary>
    private View ReadView()
    {
        var term = _reader.Number();
        if (term == 0)
            return View.None;
        var proposer = _nodes.Place(ref _reader);
        var id = new ViewId(term, proposer, _reader.Fixed());
        return new View(id, _nodes.Places(ref _reader));
    }

    private View Known(View places)
    {
        if (places.Id.IsNone)
            return View.None;
        var members = _nodes.Known(places.Members);
        return _nodes[places.Id.Proposer] < 0 || members.Count != places.Members.Count
            ? View.None
            : new View(places.Id with { Proposer = _nodes[places.Id.Proposer] }, members);
    }

    private ImmutableArray<Echo> Echoes()
    {
        var count = _reader.Below(HeartbeatCodec.MaxNodes + 1);
        Span<Echo> echoes = stackalloc Echo[count];
        var known = 0;
        ulong seen = 0;
        for (var i = 0; i < count && _reader.Refusal is null; i++)
        {
            var peer = _nodes.DistinctNode(ref _reader, ref seen);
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
        Span<OpenGrant> grants = stackalloc OpenGrant[count];
        var known = 0;
        ulong seen = 0;
        for (var i = 0; i < count && _reader.Refusal is null; i++)
        {
            var grant = new OpenGrant(_nodes.DistinctNode(ref _reader, ref seen), _reader.Duration());
            if (grant.Node >= 0)
                grants[known++] = grant;
        }

        _freshPlaces |= seen;
        return ImmutableArray.Create(grants[..known]);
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
            groups.Add(new GroupEntry(name, state, _reader.Number(), (uint)_reader.Number(uint.MaxValue),
                (int)_reader.Number(int.MaxValue))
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
            var listed = place < groups.Count;
            var group = listed ? groups[place].Group : Encoding.UTF8.GetString(_reader.Name());
            if (listed ? !seen.Add(place) : others.Contains(group) || Names(groups, group))
                _reader.Refuse(HeartbeatCodec.Malformed);
            if (!listed)
                others.Add(group);
            var number = (uint)_reader.Number(uint.MaxValue);
            var known = _nodes.Target(ref _reader, out var target);
            var hash = (uint)_reader.Number(uint.MaxValue);
            if (known)
                orders.Add(new Order(group, number, target) { Hash = hash });
        }

        return orders;
    }

    private static bool Names(List<GroupEntry> groups, string name)
    {
        foreach (var report in groups)
        {
            if (report.Group == name)
                return true;
        }

        return false;
    }
}
