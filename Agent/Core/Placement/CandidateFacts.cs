using ClusterPortal.Agent.Core.Model;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>
/// What a member reports of its conditions for one group, and when the coordinator saw its conditions and failures change.
/// </summary>
public sealed record CandidateFacts
{
    public static readonly CandidateFacts Plain = new();

    public Eligibility Eligibility { get; init; }

    /// <value>Long ago when it has not changed in this view.</value>
    public Instant ChangedAt { get; init; } = Instant.Past;

    /// <value>Long ago when it has not failed in this view.</value>
    public Instant FailedAt { get; init; } = Instant.Past;

    internal int FailCount { get; init; }

    /// <param name="before">Null: the first report in this view.</param>
    internal static CandidateFacts Follow(CandidateFacts? before, Eligibility eligibility, int failCount, Instant now)
    {
        var known = before ?? Plain;
        if (known.Eligibility == eligibility && known.FailCount == failCount)
            return known;
        var changed = (known.Eligibility.RulesOut, known.Eligibility.Weight) != (eligibility.RulesOut, eligibility.Weight);
        return new CandidateFacts
        {
            Eligibility = eligibility,
            FailCount = failCount,
            ChangedAt = before is not null && changed ? now : known.ChangedAt,
            FailedAt = before is not null && failCount > known.FailCount && !eligibility.RulesOut ? now : known.FailedAt,
        };
    }
}
