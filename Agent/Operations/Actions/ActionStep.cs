using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Operations.Actions;

/// <summary>Where an action stands after one look at the cluster.</summary>
internal abstract record ActionStep
{
    internal sealed record Waiting(Sentence For) : ActionStep;

    internal sealed record Done : ActionStep;

    internal sealed record Failed(Sentence Reason) : ActionStep;

    /// <summary>The wait is over, and the request stays in force.</summary>
    internal sealed record TimedOut(Sentence For, TimeSpan After) : ActionStep;

    /// <summary>A later request has taken the goal back.</summary>
    internal sealed record Withdrawn(Sentence Reason) : ActionStep;
}
