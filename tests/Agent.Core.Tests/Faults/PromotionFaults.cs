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
        new("A primary commits alone before a majority knows", "Promotion/CopyWatch.cs",
            "var isStored = await", "if (FAULT) await ChangeSetting(copies.Nodes);\nvar isStored = await"),
        new("The mark ends before the setting is restored", "Databases/CommitPolicy.cs",
            "return new(IsAlone: true, wantsStandby", "return new(IsAlone: !(FAULT && wantsStandby), wantsStandby"),
        new("The end of the lone writes is read before the setting is in force", "Databases/CommitPolicy.cs",
            "if (own.AppliesSettings &&", "if ((FAULT || own.AppliesSettings) &&"),
        new("The mark ends before a standby has the lone writes", "Databases/CommitPolicy.cs",
            "&& _standbys.Applied >= _endOfLoneWrites)", "&& (FAULT || _standbys.Applied >= _endOfLoneWrites))"),
        new("A primary without its VIP begins to commit alone", "Promotion/CopyWatch.cs", "HasLostVip = ", "HasLostVip = !FAULT && "),
        new("A primary without its VIP outranks its standbys", "Promotion/RoleControl.cs", "var yields = ", "var yields = !FAULT && "),
        new("A standby is promoted under the mark", "Databases/CopyComparison.cs", "if (record.IsAlone)", "if (!FAULT && record.IsAlone)"),
    ];
}
