using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>Where an <see cref="ActionRollout"/> runs: a portal, an agent's command, or their simulation.</summary>
internal interface IActionHost
{
    /// <value>By any steady clock.</value>
    TimeSpan Elapsed { get; }

    Task<ClusterStatus> LookAsync();

    /// <summary>Shows what the action waits for, and returns when the next look is due.</summary>
    Task PauseAsync(Sentence waitsFor);

    /// <summary>Tells the operator the findings of a step that has reached its goal.</summary>
    void Report(ActionPlan step, ClusterStatus end);

    /// <summary>Commits the step's change, or sends its command.</summary>
    /// <param name="isUndo">The step takes a failed one back, so its own failure must not replace the action's.</param>
    Task BeginAsync(ActionPlan step, bool isUndo);
}
