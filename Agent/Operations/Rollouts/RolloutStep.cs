using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Changes;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>What a policy makes of one look at the cluster.</summary>
internal abstract record RolloutStep
{
    /// <value>The problems that have appeared, for the operator.</value>
    public IReadOnlyList<string> Reasons { get; init; } = [];

    /// <param name="Without">The released nodes that have not reported the revision yet.</param>
    internal sealed record Watch(IReadOnlyList<string> Without, HarmFinding? Finding) : RolloutStep;

    /// <summary>These nodes must report again before the rollout goes on.</summary>
    internal sealed record Await(IReadOnlyList<string> Away) : RolloutStep;

    /// <param name="Nodes">Null: the rollout is over, and the revision is in force.</param>
    internal sealed record Release(IReadOnlyList<string>? Nodes) : RolloutStep;

    internal sealed record RollBack(Sentence Harm) : RolloutStep;

    /// <summary>The watch is over, and the change stays.</summary>
    internal sealed record Keep(RolloutPhase Result) : RolloutStep;
}
