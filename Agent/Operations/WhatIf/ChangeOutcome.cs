using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Agent.Operations.WhatIf;

/// <param name="IsWhole">False: the prediction was given up because it cost too much.</param>
internal sealed record ChangeOutcome(WhatIfAnswer Answer, ServingLog Serving, bool IsWhole)
{
    /// <value>The virtual nodes' reports just before the change.</value>
    public required IReadOnlyList<NodeReport> Before { get; init; }

    public required IReadOnlyList<NodeReport> After { get; init; }

    /// <value>The groups that earlier requests start or stop. The prediction lets those finish first.</value>
    public required IReadOnlyList<string> UnderWay { get; init; }

    /// <value>What the nodes' executors did, in order.</value>
    public required IReadOnlyList<HostStep> Steps { get; init; }

    /// <value>The nodes that the cluster has tried to fence.</value>
    public required IReadOnlyCollection<string> Fenced { get; init; }
}

/// <param name="Resource">Of a VIP, only the address is known.</param>
internal sealed record HostStep(string Node, Resource Resource, bool Starts);
