using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>Says who gets a revision when, and which of the judge's findings undo it.</summary>
internal interface IRolloutPolicy
{
    /// <value>By group, from before the change.</value>
    IReadOnlyDictionary<string, string> Owners { get; }

    /// <param name="view">Its topology is that of the revision.</param>
    /// <param name="released">The nodes that have been given the revision.</param>
    RolloutStep Next(ClusterView view, IReadOnlySet<string> released, DateTimeOffset now);

    /// <summary>The driver was away, so the earlier looks no longer show how long a fault has lasted.</summary>
    void JudgeAnew();

    /// <summary>The phase after an undo: <see cref="RolloutPhase.Recovering"/>, or a final one.</summary>
    RolloutPhase Recovery(ClusterView view, long rollback, TimeSpan age);
}
