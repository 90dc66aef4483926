using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Tests.Failovers;

/// <summary>What a client had from one start of a group until the next.</summary>
/// <param name="First">The index of the start among the history's events.</param>
internal sealed record Tenure(string Group, string Owner, int First, ClusterTopology Topology)
{
    /// <value>The index of the next start; null if the history ended first.</value>
    public int? Next { get; init; }

    public List<ClientGap> Gaps { get; init; } = [];

    /// <value>What the owner ran meanwhile.</value>
    public List<(double FromMs, ClusterTopology Topology)> Revisions { get; init; } = [(0, Topology)];
}
