using System.Net;
using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Agent.Host.Platform.Scheduling;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>
/// Keeps probing the silent nodes for whose fencing a group waits, and tells the core which of them answer for a VIP. Nobody is then
/// advised to confirm that such a node is off. Safe from any thread.
/// </summary>
internal sealed class AwaitedNodes(StatePart state) : IDisposable
{
    /// <summary>A switch with dynamic ARP inspection disables a port above 15 packets a second.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan PausePerGroup = TimeSpan.FromMilliseconds(400);

    private readonly Lock _lock = new();
    private readonly NodeProbe _probe = new(state.Node, state.Host.Kernel);
    private Worker? _worker;
    private bool _isLooking;
    private volatile Dictionary<string, IPAddress> _answering = [with(StringComparer.Ordinal)];

    /// <summary>Null: the node is not known to answer.</summary>
    public IPAddress? VipOf(string node) => _answering.GetValueOrDefault(node);

    /// <summary>Does not wait.</summary>
    public void Hear(NodeReport report)
    {
        if (!report.Placement.Any(plan => plan.WaitingFor == WaitReasons.Fencing))
            return;
        lock (_lock)
        {
            if (!_isLooking)
                (_worker ??= new("awaited nodes")).Post(Look);
            _isLooking = true;
        }
    }

    public void Dispose() => _worker?.Dispose();

    private void Look()
    {
        var report = state.Board.Latest!;
        var topology = state.Topology()!;
        var awaited = report.Placement.Where(plan => plan.WaitingFor == WaitReasons.Fencing).Select(plan => plan.WaitingOn).OfType<string>()
            .Except(report.Membership.Partition, StringComparer.Ordinal).ToList();
        var answering = new Dictionary<string, IPAddress>(StringComparer.Ordinal);
        foreach (var node in awaited)
        {
            if (_probe.VipOf(node, topology, report) is { } vip)
                answering[node] = vip;
        }

        var concerned = answering.Keys.Union(_answering.Keys, StringComparer.Ordinal).ToList();
        _answering = answering;
        foreach (var node in concerned)
            state.Loop.Current?.Post(new PeerProbed(node, Answers: answering.ContainsKey(node)));
        lock (_lock)
        {
            _isLooking = awaited.Count > 0;
            if (_isLooking)
                _worker!.PostAt(LeaseClock.Now + Pause + (PausePerGroup * topology.Groups.Count), Look);
        }
    }
}
