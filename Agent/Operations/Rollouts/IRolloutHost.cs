using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>Where a <see cref="Rollout"/> runs: a portal, an agent, or their simulation.</summary>
internal interface IRolloutHost
{
    /// <value>The nodes that have been given the revision.</value>
    IReadOnlySet<string> Released { get; }

    /// <summary>Read from the stored revisions, because the answer to a commit can be lost.</summary>
    Task<RevisionStanding> StandingAsync();

    /// <summary>The cluster under the newest revision.</summary>
    ClusterView Look();

    /// <summary>Shows the step, and releases its nodes.</summary>
    /// <returns>The same step, or a rollback if a last test fails.</returns>
    Task<RolloutStep> CarryOutAsync(RolloutStep step);

    /// <summary>Commits the previous topology, in the place of the rollout's revision only.</summary>
    Task<CommandResult> UndoAsync();

    /// <summary>Tells those who do not follow the rollout that its revision has been undone.</summary>
    Task AnnounceUndoAsync(RolloutProgress progress);

    Task<CommandResult> SendAsync(AgentCommand command);

    Task StoreAsync(RolloutProgress progress);
}
