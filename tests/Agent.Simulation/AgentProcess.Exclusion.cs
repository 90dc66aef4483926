using ClusterPortal.Agent.Core.Wire;

namespace ClusterPortal.Agent.Simulation;

/// <summary>Heartbeats of former nodes and the answers to them, as the agent's packet gate passes them on.</summary>
public sealed partial class AgentProcess
{
    /// <summary>Answers a heartbeat that the core does not count. True: the packet was itself such an answer.</summary>
    private bool TakeExclusion(Datagram packet, int path, HeartbeatReader reader)
    {
        var (held, retired) = (_machine.Keys.Holds(packet.Key), packet.Key < _machine.Keys.Held[0].Id);
        if (ExclusionCodec.Decode(packet.Bytes) is { } notice)
        {
            if (held && !_machine.Outdated)
                Step(notice);
            return true;
        }

        var isStranger = retired || (held && !(packet.Read(reader) is { } heartbeat && Core.Counts(heartbeat)));
        if (isStranger && !_machine.Outdated && ExclusionCodec.ReadHead(packet.Bytes) is { } head
            && Core.Answer(head, retired, path, _machine.Now) is { } answer)
            _cluster.Network.Send(_machine.Index, _cluster.IndexOf(head.Sender), path, new(ExclusionCodec.Encode(answer), packet.Key));
        return false;
    }
}
