using System.Text.Json;
using ClusterPortal.Agent.Core;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Daemon.Succession;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.State.Events;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Daemon.Loop;

/// <summary>
/// Some seconds of the cluster, played in memory and in virtual time before the agent takes part: a cold start, a planned restart, a standby, a death. What
/// these need is compiled then, and costs none of their milliseconds.
/// </summary>
internal sealed class Rehearsal
{
    private const int KeepalivesPerAct = 6;

    private readonly ClusterTopology _topology;
    private readonly List<Host> _nodes = [];
    private readonly Queue<Action> _work = new();
    private readonly byte[] _datagram = new byte[PacketGate.BufferLength];
    private Instant _now = new(TimeSpan.TicksPerDay);
    private ulong _incarnations;

    // Three nodes run the same code as sixteen.
    private Rehearsal(ClusterTopology topology) => _topology = topology with { Nodes = [.. topology.Nodes.OrderByDescending(node => node.Roles.Contains(NodeRole.Director)).Take(3)] };

    /// <param name="topology">Null: the agent has no revision yet.</param>
    public static void Play(ClusterTopology? topology) => new Rehearsal(topology ?? Sample()).Play();

    private static ClusterTopology Sample() => new()
    {
        Name = "sample",
        Nodes = [new Node { Name = "a" }, new Node { Name = "b" }, new Node { Name = "c" }],
        Paths = [new HeartbeatPath { Name = "lan", Kind = PathKind.Unicast }],
        Groups = [new Group { Name = "vip", Resources = [new IpResource { Name = "ip", Address = "192.0.2.1" }] }],
    };

    private void Play()
    {
        _nodes.AddRange(_topology.Nodes.Select(node => Start(node.Name, handover: null)));
        if (_nodes.Count == 0)
            return;
        Act();
        var text = JsonSerializer.Serialize(new AgentHandover(0, 1, _nodes[0].Core.HandOver()), HandoverJson.Default.AgentHandover);
        _nodes[0] = Start(_topology.Nodes[0].Name, JsonSerializer.Deserialize(text, HandoverJson.Default.AgentHandover)!.Node);
        Act();
        _nodes[0].Core.Report(_now);
        _nodes[0].Take(new StandbyChanged(Standby: true, ""));
        Act();
        _nodes.RemoveAt(_nodes.Count / 2);
        Act();
    }

    private Host Start(string name, NodeHandover? handover)
    {
        var packets = new PacketGate(Guid.Empty, new HybridClock(TimeProvider.System), new AgentCounters());
        packets.Use(new KeyRing { SendWith = 1, Keys = [new(1, Convert.ToBase64String(new byte[Core.Wire.PacketSeal.MinSecretLength]))] });
        var start = new NodeStart { Name = name, Incarnation = ++_incarnations, Topology = _topology, Revision = 1, RevisionHash = 1, Persisted = new StatePersisted(0, TimeSpan.Zero), Handover = handover };
        return new Host(this, new ClusterNode(start, _now), packets);
    }

    private void Act()
    {
        for (var turn = 0; turn < KeepalivesPerAct; turn++, _now += TimeSpan.FromMilliseconds(_topology.Timing.KeepaliveMs))
        {
            foreach (var node in _nodes)
                node.Take(Tick.Instance);
            // Nodes that are as they should be fall silent until the next keepalive; a bound all the same.
            for (var steps = 0; steps < 10_000 && _work.TryDequeue(out var next); steps++)
                next();
        }

        _work.Clear();
    }

    private void Send(Host from, SendHeartbeat send)
    {
        from.Packets.Encode(send.Packet, from.Core.Roster);
        var length = from.Packets.Seal(path: 0, copy: 0, _datagram);
        foreach (var to in _nodes)
        {
            if (to != from && to.Packets.Open(_datagram.AsSpan(0, length), to.Core.Roster, out _) is { } heard)
                _work.Enqueue(() => to.Take(new PacketReceived(heard, 0)));
        }
    }

    private sealed class Host(Rehearsal rehearsal, ClusterNode core, PacketGate packets) : IdealHost
    {
        public ClusterNode Core => core;

        public PacketGate Packets => packets;

        protected override Instant Now => rehearsal._now;

        public override void Take(NodeInput input)
        {
            var effects = new List<Effect>();
            core.Step(input, Now, effects);
            foreach (var effect in effects)
                effect.DispatchTo(this);
        }

        public override void Handle(SendHeartbeat effect) => rehearsal.Send(this, effect);

        public override void Handle(FenceNode effect) => Answer(new NodeFenced(effect.Node));

        public override void Handle(EmitEvent effect)
        {
            // Nothing of a rehearsal is logged.
        }

        public override void Handle(HandoverDone effect)
        {
            // No node of a rehearsal shuts down.
        }

        protected override void Later(Action action) => rehearsal._work.Enqueue(action);
    }
}
