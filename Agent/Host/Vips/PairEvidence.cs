using System.Net;
using ClusterPortal.Agent.Core.Execution;
using ClusterPortal.Agent.Host.State;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Vips;

/// <summary>Composes what a node can learn of a peer without its heartbeats, and words it as warnings.</summary>
internal sealed class PairEvidence : IDisposable
{
    private static readonly TimeSpan Recently = TimeSpan.FromSeconds(5);

    private readonly AgentMemory _memory;
    private readonly ReportBoard _board;
    private readonly AddresslessOwner _addressless;
    private readonly AwaitedNodes _awaited;
    private readonly DeadPorts? _ports;

    public PairEvidence(StatePart state, AddressKeeper keeper, AcceptedVips accepted)
    {
        var (node, kernel, memory, board) = (state.Node, state.Host.Kernel, state.Memory, state.Board);
        (_memory, _board) = (memory, board);
        LoneStart = new(node, kernel, keeper, accepted, state.Conditions.RaiseSoon)
        {
            Ping = state.Host.Ping,
            PathWarnings = () => state.Loop.Current?.PathWarnings ?? [],
        };
        _addressless = new(node, kernel, keeper, state.Conditions.RaiseSoon);
        _awaited = new(state);
        _ports = state.Host.VipClient is { } openClient ? new(state, openClient, keeper) : null;
        SharedVips = new(keeper, new(node, kernel), _addressless,
            () => (board.Latest, memory.Topology) is ({ } report, { } topology) && PeerContact.IsLost(report, topology) ? topology : null);
        board.Published += report =>
        {
            if (!state.Host.ProbesVips || memory.Topology is not { } topology)
                return;
            LoneStart.Hear(report, topology);
            _awaited.Hear(report);
            _ports?.Hear(report, topology);
        };
    }

    public LoneStart LoneStart { get; }

    public SharedVips SharedVips { get; }

    public OtherClusters OtherClusters { get; } = new();

    public VipObstacle? ObstacleTo(Group group) =>
        _addressless.ObstacleTo(group) ?? LoneStart.ObstacleTo(group) ?? _ports?.ObstacleTo(group);

    /// <param name="newInUse">New VIPs with the MACs that answer. Nobody is told to remove one from a peer that serves it.</param>
    public IEnumerable<string> Warnings(IEnumerable<(IPAddress Vip, string Hardware)> newInUse)
    {
        List<(IPAddress Vip, Claimant By)> claims = [.. SharedVips.Claims, .. LoneStart.Claims];
        var within = Recently + TimeSpan.FromMilliseconds(_memory.Topology?.Timing.DeadtimeMs ?? 0);
        // The members ignore a dismissed node on purpose, so no firewall is to blame.
        var isDismissed = _board.Latest?.Warnings.Any(warning => NodeWarning.CodeOf(warning) == NodeWarning.Dismissed) == true;
        foreach (var peer in _board.Latest?.Peers.Where(peer => !peer.Up && !isDismissed) ?? [])
        {
            if (OtherClusters.Has(peer.Node, within))
                yield return NodeWarning.Of(NodeWarning.OtherCluster, $"{peer.Node} sends the heartbeats of another cluster");
            else if ((claims.Find(claim => claim.By.Node == peer.Node).Vip ?? _awaited.VipOf(peer.Node)) is { } vip)
                yield return NodeWarning.Of(NodeWarning.PeerUnheard, Unheard(peer, vip));
            else if (WaitsForDeaf(peer))
                yield return NodeWarning.Of(NodeWarning.PeerUnheard, $"{peer.Node} is alive, but does not receive this node's heartbeats");
        }

        var strangers = claims.Select(claim => (claim.Vip, Hardware: AddressProbe.Describe([claim.By.Hardware])));
        var ofNodes = claims.Where(claim => claim.By.Node is not null).Select(claim => claim.Vip);
        foreach (var (vip, hardware) in newInUse.Concat(strangers).ExceptBy(ofNodes, one => one.Vip).Take(AddressEvents.MostListed))
            yield return NodeWarning.Of(NodeWarning.DuplicateAddress, $"{vip}: {hardware}");
    }

    public void Dispose()
    {
        LoneStart.Dispose();
        _awaited.Dispose();
        _ports?.Dispose();
    }

    /// <summary>Each of its heartbeats renews the wait for its lease, so that wait does not end by itself.</summary>
    private bool WaitsForDeaf(PeerReport peer) => IsDeaf(peer) && (_board.Latest, _memory.Topology) is ({ } report, { } topology)
        && PeerContact.IsLost(report, topology)
        && report.Placement.Any(plan => plan.WaitingFor == WaitReasons.LeaseGrants && plan.WaitingOn == peer.Node);

    private static bool IsDeaf(PeerReport peer) => peer.Paths.Any(path => path.State == PathState.ReceiveOnly);

    private static Sentence Unheard(PeerReport peer, IPAddress vip) => IsDeaf(peer)
        ? (Sentence)$"{peer.Node} is alive and answers for {vip}, but does not receive this node's heartbeats"
        : $"{peer.Node} is alive and answers for {vip}, but its heartbeats do not arrive";
}
