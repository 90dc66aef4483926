using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Core.Revisions;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Simulation;

/// <summary>The exchange of revisions in a cluster without a portal. A parcel holds the revision's index, in three pieces.</summary>
public sealed partial class AgentProcess
{
    private RevisionExchange? _exchange;
    private Instant _exchangeTimerFor = Instant.Never;
    private int _repliesTo = -1;

    /// <value>Of the revision that the core has read. A newer one may wait among the inputs.</value>
    internal ClusterTopology Topology { get; private set; } = null!;

    private void Follow(ClusterTopology topology)
    {
        Topology = topology;
        AskObserversSoon();
        if (_machine.Envelope is not { } held)
        {
            _exchange = null;
            return;
        }

        var bytes = new byte[3 * RevisionMessage.PieceLength];
        BitConverter.TryWriteBytes(bytes, _machine.HeldRevision);
        _exchange ??= new RevisionExchange(_machine.Name, portalIsAway: () => true, SendForRevisions, Fetched);
        _exchange.Hold(new RevisionParcel(held.Number, _cluster.HashOf(_machine.HeldRevision), bytes) { IsStandalone = true });
    }

    /// <summary>True: the packet belongs to the exchange, and is no heartbeat.</summary>
    private bool Exchange(Datagram packet, int path, HeartbeatReader reader)
    {
        if (_exchange is null || !_machine.Keys.Holds(packet.Key))
            return RevisionMessage.IsKind(packet.Bytes[0]);
        var head = ExclusionCodec.ReadHead(packet.Bytes);
        _repliesTo = head is null ? packet.From : _cluster.IndexOf(head.Sender);
        var isTaken = _exchange.Take(packet.Bytes, path, _machine.Now);
        if (head is not null && packet.Read(reader) is { } heartbeat && Core.Counts(heartbeat))
            _exchange.Heard(head.Sender, head.Revision, head.RevisionHash, path, _machine.Now);
        else if (head is not null)
            _exchange.HeardStranger(head, path, _machine.Now);
        _repliesTo = -1;
        ArmExchangeTimer();
        return isTaken;
    }

    private void ArmExchangeTimer()
    {
        if (_exchange?.NextDeadline is not { } at || at == Instant.Never || at == _exchangeTimerFor)
            return;
        _exchangeTimerFor = at;
        _cluster.Scheduler.At(_machine.Clock.TrueTimeOf(at) + Moment.Ticks, () => Guarded(() =>
        {
            _exchange?.Work(_machine.Now);
            ArmExchangeTimer();
        }));
    }

    private void Fetched(ReadOnlyMemory<byte> parcel, string sender) => _cluster.Scheduler.After(
        _cluster.HostRandom.Between(TimeSpan.FromMicroseconds(50), _cluster.Speed.DiskMax),
        () => Work(() => _machine.TakeFromMember(BitConverter.ToInt32(parcel.Span), sender)));

    private void SendForRevisions(int path, ReadOnlySpan<byte> body)
    {
        var datagram = new Datagram(body.ToArray(), _machine.Keys.Held[_machine.Keys.SendWith].Id) { From = _machine.Index };
        for (var to = 0; to < _cluster.Machines.Count; to++)
        {
            if (SendsTo(to) || to == _repliesTo)
                _cluster.Network.Send(_machine.Index, to, path, datagram);
        }
    }

    private bool SendsTo(int machine) => machine != _machine.Index && (!_cluster.IsUnicast || HasAddressOf(_cluster.Machines[machine]));

    private bool HasAddressOf(Machine other) => Core.IsVoter(other.Name) || Topology.Nodes.Any(node => node.Name == other.Name);
}
