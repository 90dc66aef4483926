using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.CutOver;

namespace ClusterPortal.Server.Operations;

/// <summary>
/// Notices that a cut-over verifies its result against a topology that was edited since. Before the agents join, the take-over itself
/// refuses any revision but the one that its preflight has checked.
/// </summary>
internal sealed class CutOverRevision(LiveCluster cluster)
{
    private volatile bool _isVerifying;

    public ClusterHead Head { get; } = cluster.Head;

    /// <value>The revision that the take-over has saved itself, or 0.</value>
    public long Committed { get; set; }

    public bool IsOutdated { get; private set; }

    /// <exception cref="OperationCanceledException">The cut-over must resume from its checkpoint, with the newest topology.</exception>
    public void Answered(string node, AgentCommand command, CutOverAnswer answer)
    {
        if (command.Step is CutOverStep.Adopt or CutOverStep.Resume)
            _isVerifying = true;
        var isEdited = cluster.Head.Revision.Number > Math.Max(Head.Revision.Number, Committed);
        if (!isEdited || !_isVerifying || command.Step != CutOverStep.Inspect)
            return;
        if (!MayResume(node, answer))
            return;
        IsOutdated = true;
        throw new OperationCanceledException();
    }

    /// <summary>Resuming needs every agent. It also restarts the wait for heartbeats, which must end before initdead does.</summary>
    private bool MayResume(string node, CutOverAnswer answer)
    {
        var others = cluster.Head.Topology.Nodes.Select(one => one.Name).Where(name => name != node).ToHashSet(StringComparer.Ordinal);
        var connected = cluster.Snapshots.Now.Nodes.Where(one => one.Connected).Select(one => one.Name);
        if (!others.IsSubsetOf(connected))
            return false;
        return answer.Report is { Observing: true } || others.IsSubsetOf(answer.Peers);
    }
}
