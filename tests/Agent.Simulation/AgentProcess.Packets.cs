using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Wire;

namespace ClusterPortal.Agent.Simulation;

/// <summary>Heartbeats on their way in and out.</summary>
public sealed partial class AgentProcess
{
    private readonly byte[] _buffer = new byte[HeartbeatCodec.MaxLength];
    private readonly KeyChoice _keys = new();
    private readonly List<int> _sealWith = [];
    private HeartbeatReader? _reader;

    private void Hear(Datagram packet, int path)
    {
        if (_reader is null || _reader.Roster.Count != Core.Roster.Count)
            _reader = _cluster.Network.ReaderFor(Core.Roster);
        if (Exchange(packet, path, _reader) || TakeExclusion(packet, path, _reader)
            || !_machine.Keys.Holds(packet.Key) || packet.Read(_reader) is not { } heartbeat)
            return;
        _keys.Received(heartbeat.Sender, packet.Key, _machine.Now);
        if (_exchange?.Awaits(Core.Roster[heartbeat.Sender], _machine.Now) == true && Core.CanWaitFor(heartbeat.Sender))
            return;
        if (_machine.Outdated)
            heartbeat = FirstVersion(heartbeat);
        if (_machine.SkipsReplicaData)
        {
            var records = heartbeat.Replicas.Select(entry => entry with { Record = entry.Record with { Data = null } });
            heartbeat = heartbeat with { Replicas = [.. records] };
        }

        if (_cluster.LogPackets)
            _cluster.Trace.Write(_machine.Name, $"    <= {Core.Roster[heartbeat.Sender]} #{heartbeat.Sequence} path {path}");
        var news = !Core.IsLatest(heartbeat);
        Lease.Hear(heartbeat);
        Step(new PacketReceived(heartbeat, path));
        if (news && Core.IsLatest(heartbeat))
            Lease.Believe(heartbeat);
    }

    private void Send(Heartbeat packet)
    {
        Lease.Sent(packet);
        if (packet.LeaseReleased)
            _cluster.Gates.Released(this);
        if (_machine.Outdated)
            packet = FirstVersion(packet);
        if (!_machine.IsClone || !packet.Accepted.Id.IsNone) // terms that nobody listens to do not count
            _cluster.Views.Sent(this, packet);
        var bytes = _buffer[..HeartbeatCodec.Encode(packet, Core.Roster, _buffer)];
        _cluster.Trace.Add(bytes);
        if (_cluster.LogPackets)
            _cluster.Trace.Write(_machine.Name, $"    => {PacketText.Of(packet, Core.Roster)}");
        _keys.Choose(_machine.Keys.Held, _machine.Keys.SendWith, _machine.Now, _sealWith);
        foreach (var key in _sealWith)
            Send(new Datagram(bytes, _machine.Keys.Held[key].Id));
    }

    private void Send(Datagram datagram)
    {
        for (var to = 0; to < _cluster.Machines.Count; to++)
        {
            for (var path = 0; SendsTo(to) && path < _cluster.Paths; path++)
                _cluster.Network.Send(_machine.Index, to, path, datagram);
        }
    }

    private static Heartbeat FirstVersion(Heartbeat packet) => packet with
    {
        LongestGrant = TimeSpan.Zero,
        Moves = [],
        Fenced = [],
        FenceOrders = [],
        Polls = default,
        Replicas = [],
        Attributes = null,
        Watchdogs = [],
        Boot = 0,
        LongestStop = TimeSpan.Zero,
        Standstill = TimeSpan.Zero,
        LeaseReleased = false,
        AcceptsRelease = false,
        Groups =
        [
            .. packet.Groups.Select(word => word with { Migration = default, Eligibility = default, Probe = default, StagesOn = null })
                .Select(word => word with { Proven = 0, ResumesUnedited = false }),
        ],
    };
}
