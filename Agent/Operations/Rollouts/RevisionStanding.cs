namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>What has become of a rollout's revision.</summary>
internal abstract record RevisionStanding
{
    /// <summary>The host does not show it yet.</summary>
    internal sealed record Awaited : RevisionStanding;

    internal sealed record Newest : RevisionStanding;

    /// <summary>A later revision still contains its change, which can be taken out of that.</summary>
    internal sealed record Followed : RevisionStanding;

    /// <summary>Its last stage has passed.</summary>
    internal sealed record InForce : RevisionStanding;

    internal sealed record Undone(long By) : RevisionStanding;

    internal sealed record Replaced(long By) : RevisionStanding;
}
