namespace ClusterPortal.Agent.Core.Tests.Faults;

/// <summary>The rules of the state machine for promotable clones, each broken once.</summary>
internal static class PromotionFaults
{
    public static readonly IReadOnlyList<PlantedFault> All =
    [
        new("A database is promoted without the copies that may have later rows", "Databases/CopyComparison.cs",
            "var latest = Latest(", "if (FAULT) return new(ComparisonResult.Current, answered);\nvar latest = Latest("),
        new("A killed promotion counts as refused", "Promotion/LocalCopy.cs", "&& WasKilled(end)", "&& !FAULT && WasKilled(end)"),
        new("A recovery in place has no deadline", "Promotion/RoleControl.cs", "Instant? deadline = ", "Instant? deadline = !FAULT && "),
        new("A failover waits for every copy that is starting", "Coordination/GroupDependencies.cs",
            "CopyComparison(attributes(),", "CopyComparison(FAULT ? AttributeTable.Empty : attributes(),"),
    ];
}
