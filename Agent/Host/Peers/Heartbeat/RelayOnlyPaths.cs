using System.Collections.Concurrent;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Peers.Relay;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Linux.Processes;
using ClusterPortal.Agent.Linux.Time;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>
/// The heartbeat paths of a node that observes and has no portal. They carry operators' commands and no heartbeats. Safe from any thread.
/// </summary>
/// <param name="relayed">See <see cref="HeartbeatTraffic.Relayed"/>.</param>
internal sealed class RelayOnlyPaths(
    string node, Func<PacketGate> newGate, Func<RelayMessage, Instant, RelayMessage?> relayed, ILogger<PathSet> log) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly ConcurrentQueue<RelayMessage> _outgoing = new();
    private EventLoopWaiter? _waiter;
    private Task? _thread;
    private ClusterTopology? _newer;
    private volatile bool _isClosed;

    /// <summary>The first call opens the paths.</summary>
    public void Follow(ClusterTopology topology, KeyRing keys)
    {
        lock (_lock)
        {
            if (_isClosed)
                return;
            Volatile.Write(ref _newer, topology);
            var waiter = _waiter ??= new();
            _thread ??= Threads.Start("relay paths", () => Run(waiter, keys));
            waiter.Wake();
        }
    }

    public void Send(RelayMessage message)
    {
        lock (_lock)
        {
            if (_waiter is null)
                return;
            _outgoing.Enqueue(message);
            _waiter.Wake();
        }
    }

    /// <summary>Afterwards the ports are free for the loop.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            _isClosed = true;
            _waiter?.Wake();
            _thread?.Wait();
            _waiter?.Dispose();
            _waiter = null;
        }
    }

    private void Run(EventLoopWaiter waiter, KeyRing keys)
    {
        var (counters, gate, nobody) = (new AgentCounters(), newGate(), new Roster());
        gate.Use(keys);
        using var paths = new PathSet(node, waiter, counters, log);
        var traffic = new HeartbeatTraffic(node, paths, gate, counters, portalIsAway: () => false, (_, _) => { }) { Relayed = relayed };
        while (!_isClosed)
        {
            if (Interlocked.Exchange(ref _newer, null) is { } topology)
                paths.Apply(topology, LeaseClock.Now);
            paths.Work(LeaseClock.Now);
            while (_outgoing.TryDequeue(out var message))
                traffic.Send(message);
            waiter.Wait(Instant.Min(paths.NextDeadline, LeaseClock.Now + TimeSpan.FromMinutes(1)).Ticks);
            traffic.Begin();
            while (traffic.TryReceive(nobody, out _, out _))
            {
            }
        }
    }
}
