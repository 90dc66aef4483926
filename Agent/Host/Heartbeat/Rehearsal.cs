using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Core.Wire;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Heartbeat;

/// <summary>
/// The cluster's first seconds, played in memory and in virtual time before the agent takes part: heartbeats, a view, the start of every group. What a
/// takeover needs is compiled then, and costs none of its milliseconds.
/// </summary>
internal static class Rehearsal
{
    private const int Keepalives = 12;

    public static void Play(ClusterTopology topology)
    {
        var now = new Instant(TimeSpan.TicksPerDay);
        var nodes = topology.Nodes.Select((node, i) => new ClusterNode(new NodeStart
        {
            Name = node.Name,
            Incarnation = (ulong)i + 1,
            Topology = topology,
            Revision = 1,
            RevisionHash = 1,
            Persisted = new StatePersisted(0, TimeSpan.Zero),
        }, now)).ToArray();
        var readers = Array.ConvertAll(nodes, node => new HeartbeatReader(node.Roster));
        var buffer = new byte[HeartbeatCodec.MaxLength];
        var inputs = new Queue<(int Node, NodeInput Input)>();
        for (var turn = 0; turn < Keepalives; turn++, now += TimeSpan.FromMilliseconds(topology.Timing.KeepaliveMs))
        {
            for (var i = 0; i < nodes.Length; i++)
                inputs.Enqueue((i, Tick.Instance));
            // Nodes that are as they should be fall silent until the next keepalive; a bound all the same.
            for (var steps = 0; steps < 10_000 && inputs.TryDequeue(out var next); steps++)
                Step(nodes, readers, next.Node, next.Input, now, buffer, inputs);
        }
    }

    private static void Step(ClusterNode[] nodes, HeartbeatReader[] readers, int node, NodeInput input, Instant now, byte[] buffer, Queue<(int, NodeInput)> inputs)
    {
        var effects = new List<Effect>();
        nodes[node].Step(input, now, effects);
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case SendHeartbeat send:
                    var length = HeartbeatCodec.Encode(send.Packet, nodes[node].Roster, buffer);
                    for (var other = 0; other < nodes.Length; other++)
                    {
                        if (other != node && readers[other].Read(buffer.AsSpan(0, length), out _) is { } heard)
                            inputs.Enqueue((other, new PacketHeard(heard, 0)));
                    }

                    break;
                case PersistState persist:
                    inputs.Enqueue((node, persist.State));
                    break;
                case StartGroup start:
                    inputs.Enqueue((node, new GroupResult(start.Group, start.Attempt, GroupState.Started)));
                    break;
                case StopGroup stop:
                    inputs.Enqueue((node, new GroupResult(stop.Group, stop.Attempt, GroupState.Stopped)));
                    break;
            }
        }
    }
}
