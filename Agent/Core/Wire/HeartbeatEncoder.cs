using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Wire;

internal ref struct HeartbeatEncoder(Heartbeat packet, Roster roster, Span<byte> destination)
{
    private WireWriter _writer = new(destination);
    private NodeTableWriter _nodes;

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
        AdditionsCodec.Write(ref _writer, _nodes, packet);
        return _writer.Written;
    }

    /// <summary>Lists every node that the body refers to.</summary>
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
        _nodes.Write(ref _writer, packet.Sender, used, roster);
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
        _nodes.Nodes(ref _writer, packet.Up);
        _nodes.Nodes(ref _writer, packet.Partition);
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
        _nodes.Nodes(ref _writer, rule.Nodes);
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
        _writer.Byte(_nodes.PlaceOf(view.Id.Proposer));
        _writer.Fixed(view.Id.ProposerIncarnation);
        _nodes.Nodes(ref _writer, view.Members);
    }

    private void Echoes()
    {
        _writer.Byte((byte)packet.Echoes.Length);
        for (var i = 0; i < packet.Echoes.Length; i++)
        {
            var echo = packet.Echoes[i];
            _writer.Byte(_nodes.PlaceOf(echo.Peer));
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
            _writer.Byte(_nodes.PlaceOf(packet.OpenGrants[i].Node));
            _writer.Duration(packet.OpenGrants[i].Remaining);
        }
    }

    private void Groups()
    {
        _writer.Byte((byte)packet.Groups.Length);
        for (var i = 0; i < packet.Groups.Length; i++)
        {
            var report = packet.Groups[i];
            _writer.Name(report.Group);
            _writer.Byte((byte)report.State);
            _writer.Number(report.ObeyedTerm);
            _writer.Number(report.ObeyedNumber);
            _writer.Number((ulong)Math.Max(0, report.FailCount));
            _writer.Number(report.Hash);
        }
    }

    /// <summary>A group that the packet lists is named by its position, any other by its name.</summary>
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
            _writer.Byte(_nodes.PlaceOfTarget(order.Target));
            _writer.Number(order.Hash);
        }
    }

    private readonly int PlaceOfGroup(string group) =>
        GroupEntry.PositionIn(packet.Groups.AsSpan(), group) is >= 0 and var place ? place : packet.Groups.Length;
}
