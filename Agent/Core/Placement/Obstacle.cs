namespace ClusterPortal.Agent.Core.Placement;

/// <param name="Group">The other group, where a constraint stands in the way.</param>
public readonly record struct Obstacle(ObstacleKind Kind, string? Group = null);

/// <summary>What rules a node out for a group. docs/placement.md describes each.</summary>
public enum ObstacleKind
{
    Disabled,
    Unmanaged,
    NoRole,
    NotPreferred,
    NotMember,
    Standby,
    Maintenance,
    Condition,
    Host,
    CopyElsewhere,
    StoppedByFailure,
    Failed,
    With,
    Apart,
    After,
    PromotionScore,
    PingLost,
    Followers,
}
