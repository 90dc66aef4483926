using System.Text.Json.Serialization;

namespace ClusterPortal.Agent.Operations.Rollouts;

/// <summary>All that the next process needs to continue a <see cref="Rollout"/>, and that the command prints.</summary>
/// <param name="Reasons">The problems that have appeared, and what became of the groups.</param>
/// <param name="Pinned">The groups that the move back may have pinned.</param>
internal sealed record RolloutProgress(RolloutPhase Phase, IReadOnlyList<string> Reasons, IReadOnlyList<string> Pinned)
{
    public static RolloutProgress Initial { get; } = new(RolloutPhase.Committing, [], []);

    /// <value>A member has not answered for seconds. The command need not wait for it, while the rollout does.</value>
    public bool MissesMember { get; init; }

    /// <value>The number of the revision that has undone the change.</value>
    public long Rollback { get; init; }

    [JsonIgnore]
    public bool IsUndecided => Phase is RolloutPhase.Committing or RolloutPhase.Watching;

    [JsonIgnore]
    public bool IsOver => Phase >= RolloutPhase.Confirmed;
}
