using ClusterPortal.Agent.Core.Model;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Host.Peers.Heartbeat;

/// <summary>
/// Decides which nodes are on this node's heartbeat paths. A removed node stays while it votes, because the others may need its vote
/// to agree on the new voters. It then stays for another deadtime, so that the last news gets through.
/// </summary>
/// <param name="apply">Opens the paths of a topology.</param>
internal sealed class PathMembers(string self, Func<string, bool> isVoter, Action<ClusterTopology, Instant> apply)
{
    private ClusterTopology? _topology;
    private List<Node> _leaving = [];
    private Instant _leaveAt = Instant.Never;

    public void Follow(ClusterTopology topology, Instant now)
    {
        _leaving = [.. _leaving.Concat(_topology?.Nodes ?? []).Where(old => topology.Nodes.All(node => node.Name != old.Name)
            && (old.Name == self || isVoter(old.Name)))];
        (_topology, _leaveAt) = (topology, Instant.Never);
        if (IsLeaving)
            return;
        var taken = topology.Nodes.SelectMany(node => node.Addresses).ToList(); // a successor may have the same address
        var others = _leaving.Select(old => old with { Addresses = [.. old.Addresses.Except(taken)] });
        apply(topology with { Nodes = [.. topology.Nodes, .. others] }, now);
    }

    /// <param name="runsGroups">The others wait for a removed node's report that its services have stopped.</param>
    public void Review(bool runsGroups, Instant now)
    {
        if (_leaving.Count == 0 || (IsLeaving && runsGroups) || _leaving.Exists(node => isVoter(node.Name)))
            _leaveAt = Instant.Never;
        else if (_leaveAt == Instant.Never)
            _leaveAt = now + TimeSpan.FromMilliseconds(_topology!.Timing.DeadtimeMs);
        if (now < _leaveAt)
            return;
        _leaving = [];
        apply(_topology!, now);
    }

    private bool IsLeaving => _leaving.Exists(node => node.Name == self);
}
