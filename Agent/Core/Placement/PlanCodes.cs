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
        ObstacleKind.Disabled => "disabled",
        ObstacleKind.Unmanaged => "unmanaged",
        ObstacleKind.NoRole => "no-role",
        ObstacleKind.NotPreferred => "not-preferred",
        ObstacleKind.NotMember => "not-member",
        ObstacleKind.Standby => "standby",
        ObstacleKind.Maintenance => "maintenance",
        ObstacleKind.Condition => "condition",
        ObstacleKind.Host => "host",
        ObstacleKind.CopyElsewhere => "copy-elsewhere",
        ObstacleKind.StoppedByFailure => "stopped-by-failure",
        ObstacleKind.Failed => "failed",
        ObstacleKind.With => "with",
        ObstacleKind.Apart => "apart",
        ObstacleKind.After => "after",
        ObstacleKind.PromotionScore => "promotion-score",
        ObstacleKind.PingLost => "ping-lost",
        ObstacleKind.Followers => "followers",
        _ => throw new ArgumentOutOfRangeException(nameof(obstacle)),
    };
}
