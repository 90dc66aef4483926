using System.Runtime.CompilerServices;
using ClusterPortal.Agent.Core.Coordination;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Peers;

namespace ClusterPortal.Agent.Core.Wire;

internal ref struct HeartbeatEncoder(Heartbeat packet, Roster roster, Span<byte> destination)
{
    private WireWriter _writer = new(destination);
    private PlaceTable _places;
    private NodeSet _named;
    private int _nodes;

    public int Encode()
    {
        _writer.Byte(HeartbeatCodec.Version);
        NodeTable();
        Header();
        Votes();
        Views();
        Echoes();
        OpenGrants();
        Groups();
        Orders();
        LongestGrant();
        Moves();
        Fenced();
        Polls();
        Boot();
        Conditions();
        Migrations();
        ReplicaCodec.Write(ref _writer, packet.Replicas);
        Probes();
        Release();
        return _writer.Written;
    }

    /// <summary>The sender, then every other node the packet speaks of in the order of the roster.</summary>
    private void NodeTable()
    {
        var used = packet.Up | packet.Partition | packet.Accepted.Members | packet.Proposed.Members | packet.Votes.Agreed.Nodes;
        if (packet.Votes.Pending is { } pending)
            used |= pending.Nodes;
        if (!packet.Accepted.Id.IsNone)
            used = used.With(packet.Accepted.Id.Proposer);
        if (!packet.Proposed.Id.IsNone)
            used = used.With(packet.Proposed.Id.Proposer);
        for (var i = 0; i < packet.Echoes.Length; i++)
            used = used.With(packet.Echoes[i].Peer);
        for (var i = 0; i < packet.OpenGrants.Length; i++)
            used = used.With(packet.OpenGrants[i].Node);
        for (var i = 0; i < packet.Orders.Length; i++)
            used = packet.Orders[i].Target < 0 ? used : used.With(packet.Orders[i].Target);

        used = used.Without(packet.Sender);
        _writer.Byte((byte)(used.Count + 1));
        Name(packet.Sender);
        foreach (var node in used)
            Name(node);
    }

    private void Name(int node)
    {
        _writer.Name(roster.Utf8(node));
        _named = _named.With(node);
        _places[node] = (byte)_nodes++;
    }

    private void Header()
    {
        _writer.Byte((byte)((packet.Standby ? HeartbeatFlags.Standby : 0)
            | (packet.Proposed == packet.Accepted ? HeartbeatFlags.SameView : 0)
            | (packet.FenceMe ? HeartbeatFlags.FenceMe : 0)
            | (packet.ShutDown ? HeartbeatFlags.ShutDown : 0)
            | (packet.Watchdog > TimeSpan.Zero ? HeartbeatFlags.Watchdog : 0)
            | (packet.ReachesPing ? HeartbeatFlags.ReachesPing : 0)
            | (packet.VotesClosed ? HeartbeatFlags.VotesClosed : 0)));
        _writer.Fixed(packet.Incarnation);
        _writer.Number(packet.Sequence);
        _writer.Number((ulong)Math.Max(0, packet.Revision));
        _writer.Fixed(packet.RevisionHash);
        _writer.Duration(packet.Lease);
        _writer.Number(packet.HighestTerm);
        Set(packet.Up);
        Set(packet.Partition);
        _writer.Fixed(packet.PingScore);
        if (packet.Watchdog > TimeSpan.Zero)
            _writer.Duration(packet.Watchdog);
    }

    private void Votes()
    {
        _writer.Number(packet.Votes.Since);
        Rule(packet.Votes.Agreed);
        _writer.Number(packet.Votes.PendingTerm);
        if (packet.Votes.Pending is { } pending)
            Rule(pending);
    }

    private void Rule(QuorumRule rule)
    {
        _writer.Number((ulong)rule.Revision);
        _writer.Byte((byte)rule.Traits);
        _writer.Number((ulong)rule.UnknownVotes);
        Set(rule.Nodes);
        // In the order of the packet's table, as the set.
        if (rule.Nodes.Contains(packet.Sender))
            _writer.Number((ulong)rule.VotesOf(packet.Sender));
        foreach (var node in rule.Nodes.Without(packet.Sender))
            _writer.Number((ulong)rule.VotesOf(node));
    }

    private void Views()
    {
        View(packet.Accepted);
        if (packet.Proposed != packet.Accepted)
            View(packet.Proposed);
    }

    private void View(View view)
    {
        _writer.Number(view.Id.Term);
        if (view.Id.IsNone)
            return;
        _writer.Byte(_places[view.Id.Proposer]);
        _writer.Fixed(view.Id.ProposerIncarnation);
        Set(view.Members);
    }

    private void Echoes()
    {
        _writer.Byte((byte)packet.Echoes.Length);
        for (var i = 0; i < packet.Echoes.Length; i++)
        {
            var echo = packet.Echoes[i];
            _writer.Byte(_places[echo.Peer]);
            _writer.Fixed(echo.Incarnation);
            _writer.Number(echo.Sequence);
            _writer.Byte(echo.Granted ? (byte)1 : (byte)0);
            _writer.Duration(echo.Held);
            _writer.Byte(echo.Paths);
        }
    }

    private void OpenGrants()
    {
        _writer.Byte((byte)packet.OpenGrants.Length);
        for (var i = 0; i < packet.OpenGrants.Length; i++)
        {
            _writer.Byte(_places[packet.OpenGrants[i].Node]);
            _writer.Duration(packet.OpenGrants[i].Remaining);
        }
    }

    private void Groups()
    {
        _writer.Byte((byte)packet.Groups.Length);
        for (var i = 0; i < packet.Groups.Length; i++)
        {
            var word = packet.Groups[i];
            _writer.Name(word.Group);
            _writer.Byte((byte)word.State);
            _writer.Number(word.ObeyedTerm);
            _writer.Number(word.ObeyedNumber);
            _writer.Number((ulong)Math.Max(0, word.FailCount));
            _writer.Number(word.Hash);
        }
    }

    /// <summary>A group that has a word is named by that word's place, any other by its name.</summary>
    private void Orders()
    {
        _writer.Byte((byte)packet.Orders.Length);
        for (var i = 0; i < packet.Orders.Length; i++)
        {
            var order = packet.Orders[i];
            var place = PlaceOfGroup(order.Group);
            _writer.Byte((byte)place);
            if (place == packet.Groups.Length)
                _writer.Name(order.Group);
            _writer.Number(order.Number);
            _writer.Byte(order.Target < 0 ? HeartbeatFlags.Nowhere : _places[order.Target]);
            _writer.Number(order.Hash);
        }
    }

    private void LongestGrant()
    {
        var start = _writer.Written;
        if (packet.LongestGrant > TimeSpan.Zero)
            _writer.Duration(packet.LongestGrant);
        _writer.Wrap(HeartbeatAdditions.LongestGrant, start);
    }

    /// <summary>Additions name only what the rest speaks of: an agent that does not know them takes nothing amiss.</summary>
    private void Moves()
    {
        var start = _writer.Written;
        for (var i = 0; i < packet.Moves.Length; i++)
        {
            var move = packet.Moves[i];
            var group = PlaceOfGroup(move.Group);
            if (group == packet.Groups.Length || (move.Target >= 0 && !_named.Contains(move.Target)))
                continue;
            _writer.Byte((byte)group);
            _writer.Number(move.Number);
            _writer.Byte(move.Target < 0 ? HeartbeatFlags.Nowhere : _places[move.Target]);
        }

        _writer.Wrap(HeartbeatAdditions.Moves, start);
    }

    private void Fenced()
    {
        var start = _writer.Written;
        for (var i = 0; i < packet.Fenced.Length; i++)
        {
            var word = packet.Fenced[i];
            if (!_named.Contains(word.Node))
                continue;
            _writer.Byte(_places[word.Node]);
            _writer.Fixed(word.Incarnation);
            _writer.Byte(word.Off ? (byte)1 : (byte)0);
            _writer.Duration(word.Since);
        }

        _writer.Wrap(HeartbeatAdditions.Fenced, start);
    }

    private void Polls()
    {
        var start = _writer.Written;
        if ((packet.Polls & _named) is { IsEmpty: false } polled)
            Set(polled);
        _writer.Wrap(HeartbeatAdditions.Polls, start);
    }

    private void Boot()
    {
        var start = _writer.Written;
        if (packet.Boot != 0)
            _writer.Number(packet.Boot);
        _writer.Wrap(HeartbeatAdditions.Boot, start);
    }

    private void Release()
    {
        var start = _writer.Written;
        var bits = (packet.LeaseReleased ? ReleaseFlags.Released : 0) | (packet.AcceptsRelease ? ReleaseFlags.Accepts : 0);
        if (bits != 0)
            _writer.Byte((byte)bits);
        _writer.Wrap(HeartbeatAdditions.Release, start);
    }

    private void Conditions()
    {
        var start = _writer.Written;
        for (var i = 0; i < packet.Groups.Length; i++)
        {
            var eligibility = packet.Groups[i].Eligibility;
            if (eligibility == default)
                continue;
            _writer.Byte((byte)i);
            _writer.Byte((byte)eligibility.State);
            _writer.Number((uint)((eligibility.Weight << 1) ^ (eligibility.Weight >> 31))); // zigzag: small of either sign is short
            _writer.Number((ulong)eligibility.Cause);
        }

        _writer.Wrap(HeartbeatAdditions.Conditions, start);
    }

    private void Probes()
    {
        var start = _writer.Written;
        for (var i = 0; i < packet.Groups.Length; i++)
        {
            if (packet.Groups[i].Probe is var probe && probe == default)
                continue;
            _writer.Byte((byte)i);
            _writer.Byte((byte)probe.State);
            _writer.Number(probe.Round);
            _writer.Number((ulong)probe.Copies);
        }

        _writer.Wrap(HeartbeatAdditions.Probes, start);
    }

    private void Migrations()
    {
        var start = _writer.Written;
        for (var i = 0; i < packet.Groups.Length; i++)
        {
            if (packet.Groups[i].Migration is not { State: not MigrationState.None } migration)
                continue;
            _writer.Byte((byte)i);
            _writer.Byte((byte)migration.State);
            _writer.Number(migration.Ticket);
        }

        _writer.Wrap(HeartbeatAdditions.Migrations, start);
    }

    private readonly int PlaceOfGroup(string group) =>
        GroupEntry.PositionIn(packet.Groups.AsSpan(), group) is >= 0 and var place ? place : packet.Groups.Length;

    private void Set(NodeSet nodes)
    {
        ulong bits = 0;
        foreach (var node in nodes)
            bits |= 1UL << _places[node];
        _writer.Mask(bits, _nodes);
    }

    [InlineArray(Roster.Capacity)]
    private struct PlaceTable
    {
        private byte _first;
    }
}

internal static class HeartbeatFlags
{
    public const int Standby = 1;

    /// <summary>The proposed view is the accepted one and is not written again.</summary>
    public const int SameView = 2;

    public const int FenceMe = 4;

    /// <summary>The time of a watchdog follows the ping score.</summary>
    public const int Watchdog = 8;

    public const int ShutDown = 16;

    public const int ReachesPing = 32;

    public const int VotesClosed = 64;

    public const int Known = Standby | SameView | FenceMe | Watchdog | ShutDown | ReachesPing | VotesClosed;

    /// <summary>An order's target: stopped everywhere.</summary>
    public const byte Nowhere = 0xFF;
}

internal static class ReleaseFlags
{
    public const int Released = 1;

    public const int Accepts = 2;

    public const int Known = Released | Accepts;
}

/// <summary>Tags of what was added since the first version; a number is never used again.</summary>
internal static class HeartbeatAdditions
{
    public const byte LongestGrant = 1;

    public const byte Moves = 2;

    public const byte Fenced = 3;

    public const byte Polls = 4;

    public const byte Boot = 5;

    public const byte Release = 10;

    public const byte Conditions = 6;

    public const byte Migrations = 7;

    public const byte Replicas = 8;

    public const byte Probes = 9;
}
