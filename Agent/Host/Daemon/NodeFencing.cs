using ClusterPortal.Agent.Host.Events;
using ClusterPortal.Agent.Host.Fencing;
using ClusterPortal.Agent.Host.Loop;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Daemon;

/// <summary>The parts that use fence devices, connected to the loop's reports and to the event log.</summary>
internal sealed class NodeFencing : IDisposable
{
    /// <param name="accessChanged">This node was unfenced, or has found itself cut off.</param>
    public NodeFencing(DaemonParts parts, EventLog events, ReportBoard board, Action accessChanged, Func<bool> hasLeftOvers)
    {
        var node = parts.Identity.Node;
        var doubts = new FenceDoubts((device, target, reason) =>
            events.Emit(EventKind.FenceDeviceDistrusted, EventSeverity.Error, ("device", device), ("target", target), ("reason", reason)));
        Runner = new FenceRunner(parts.Loggers.CreateLogger<FenceRunner>()) { Self = node, Doubts = doubts };
        Watch = new FenceWatch(node, parts.Time, board.Changed) { Doubts = doubts };
        Unfencing = new(node, accessChanged, device => events.Emit(EventKind.NodeUnfenced, EventSeverity.Info, ("device", device)))
        {
            HasLeftOvers = hasLeftOvers,
        };
        board.Published += doubts.Hear;
        board.Published += Unfencing.Hear;
    }

    public FenceRunner Runner { get; }

    public FenceWatch Watch { get; }

    public Unfencing Unfencing { get; }

    public void Dispose()
    {
        Runner.Dispose();
        Watch.Dispose();
        Unfencing.Dispose();
    }
}
