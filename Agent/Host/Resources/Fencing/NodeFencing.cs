using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using Microsoft.Extensions.Logging;

namespace ClusterPortal.Agent.Host.Resources.Fencing;

/// <summary>The parts that use fence devices, connected to the loop's reports and to the event log.</summary>
internal sealed class NodeFencing : IDisposable
{
    public NodeFencing(StatePart state, Func<bool> hasLeftOvers)
    {
        var (node, events, board) = (state.Node, state.Events, state.Board);
        var doubts = new FenceDoubts((device, target, reason) =>
            events.Emit(EventKind.FenceDeviceDistrusted, EventSeverity.Error, ("device", device), ("target", target), ("reason", reason)));
        Runner = new FenceRunner(state.Log<FenceRunner>()) { Self = node, Doubts = doubts };
        Watch = new FenceWatch(node, state.Host.Time, board.Changed) { Doubts = doubts };
        Unfencing = new(node, state.Conditions.RaiseSoon,
            device => events.Emit(EventKind.NodeUnfenced, EventSeverity.Info, ("device", device)))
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
