using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Agent.Core.Placement;

/// <summary>The strings of a <see cref="CandidateReport"/>, which are part of the API.</summary>
internal static class PlanCodes
{
    public static string Of(CandidateVerdict verdict) => verdict switch
    {
        CandidateVerdict.Chosen => "chosen",
        CandidateVerdict.Possible => "possible",
        CandidateVerdict.RuledOut => "ruled-out",
        _ => throw new ArgumentOutOfRangeException(nameof(verdict)),
    };

    public static string ReasonOf(Candidate candidate) => candidate.Reason switch
    {
        CandidateReason.RuledOut => Of(candidate.Obstacles[0].Kind),
        CandidateReason.LowerScore => "lower-score",
        CandidateReason.NotReady => "not-ready",
        CandidateReason.Preferred => "preferred",
        CandidateReason.Retry => "retry",
        CandidateReason.Sticky => "sticky",
        CandidateReason.Move => "move",
        CandidateReason.Failback => "failback",
        CandidateReason.Maintenance => "maintenance",
        CandidateReason.Unmanaged => "unmanaged",
        CandidateReason.Clone => "clone",
        _ => throw new ArgumentOutOfRangeException(nameof(candidate)),
    };

    private static string Of(ObstacleKind obstacle) => obstacle switch
    {
        ObstacleKind.Disabled => ExclusionReason.Disabled,
        ObstacleKind.Unmanaged => ExclusionReason.Unmanaged,
        ObstacleKind.NoRole => ExclusionReason.NoRole,
        ObstacleKind.NotPreferred => ExclusionReason.NotPreferred,
        ObstacleKind.NotMember => ExclusionReason.NotMember,
        ObstacleKind.Standby => ExclusionReason.Standby,
        ObstacleKind.Maintenance => ExclusionReason.Maintenance,
        ObstacleKind.Condition => ExclusionReason.Condition,
        ObstacleKind.Host => ExclusionReason.Host,
        ObstacleKind.CopyElsewhere => ExclusionReason.CopyElsewhere,
        ObstacleKind.StoppedByFailure => ExclusionReason.StoppedByFailure,
        ObstacleKind.Failed => ExclusionReason.Failed,
        ObstacleKind.With => ExclusionReason.With,
        ObstacleKind.Apart => ExclusionReason.Apart,
        ObstacleKind.After => ExclusionReason.After,
        ObstacleKind.PromotionScore => ExclusionReason.PromotionScore,
        ObstacleKind.PingLost => ExclusionReason.PingLost,
        ObstacleKind.Followers => ExclusionReason.Followers,
        _ => throw new ArgumentOutOfRangeException(nameof(obstacle)),
    };
}
