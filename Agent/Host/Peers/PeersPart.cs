using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Peers.Heartbeat;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Host.Peers;

/// <summary>A loop has the heartbeat paths open, and sends relayed commands on them.</summary>
internal interface IRelayCarrier
{
    void Post(RelayMessage message);
}

/// <summary>The traffic with other members: the authentication of heartbeats, and the relay of commands on their paths.</summary>
internal sealed class PeersPart : IDisposable
{
    private readonly StatePart _state;
    private readonly Worker _commands = new("relay");
    private readonly List<RelayClient> _clients = [];
    private RelayServer? _server;

    public PeersPart(StatePart state)
    {
        var cluster = state.Host.Identity.ClusterId;
        _state = state;
        Packets = new(cluster, state.Events.Clock, Counters);
        ObserverPaths = new(state.Node, () => new PacketGate(cluster, state.Events.Clock, new()), Take, state.Log<PathSet>());
        Clocks = new(state.Signals, NewClient(), state.Topology);
        state.Board.Published += Clocks.Follow;
    }

    public AgentCounters Counters { get; } = new();

    public PacketGate Packets { get; }

    public PeerClocks Clocks { get; }

    /// <value>Carries commands while this node observes, and so has no loop.</value>
    public RelayOnlyPaths ObserverPaths { get; }

    /// <summary>A client takes one caller at a time, so each thread that asks gets its own. Only before the agent starts.</summary>
    public RelayClient NewClient()
    {
        _clients.Add(new(() => _state.Memory.Keys, Send, () => LeaseClock.Now));
        return _clients[^1];
    }

    /// <summary>Answers the other members' commands from now on.</summary>
    public void Serve(Func<AgentCommand, RelayAnswer> answer) =>
        _server = new(_state.Node, () => _state.Memory.Keys, _commands.Post, answer);

    /// <inheritdoc cref="RelayServer.Take"/>
    public RelayMessage? Take(RelayMessage message, Instant now)
    {
        foreach (var client in _clients)
            client.Take(message);
        return _server?.Take(message, now);
    }

    public void Dispose()
    {
        Clocks.Dispose();
        ObserverPaths.Dispose();
        _commands.Dispose();
        _clients.ForEach(client => client.Dispose());
    }

    private void Send(RelayMessage message)
    {
        if (_state.Loop.Current is IRelayCarrier loop)
            loop.Post(message);
        else
            ObserverPaths.Send(message);
    }
}
