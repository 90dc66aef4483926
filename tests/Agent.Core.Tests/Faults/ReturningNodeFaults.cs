namespace ClusterPortal.Agent.Core.Tests.Faults;

/// <summary>The rules for nodes that return with old, foreign or no state, each broken once.</summary>
internal static class ReturningNodeFaults
{
    public static readonly IReadOnlyList<PlantedFault> All =
    [
        new("The state of another cluster counts", "ClusterNode.Storage.cs",
            "writtenIn != start.Cluster ?", "!FAULT && writtenIn != start.Cluster ?"),
        new("The voters change before the records are read", "Replication/Records.cs",
            "var state = quorum.IsChanging", "var state = !FAULT && quorum.IsChanging"),
        new("Terms do not grow with the voters", "Quorum/Electorate.cs", "LeastRecordTerm => ", "LeastRecordTerm => FAULT ? 0 : "),
        new("A node that has gone back to a snapshot vouches for the records", "Replication/PeerRecords.cs",
            "return wentBack;", "return !FAULT && wentBack;"),
        new("A view may have the term of a record from another view", "Replication/QuorumRegister.cs",
            "views.RefuseTermsUpTo(", "if (!FAULT) views.RefuseTermsUpTo("),
        new("Nobody proposes while each member ranks another first", "Membership/Proposers.cs",
            "if (step.Now < TurnAt)", "if (FAULT) TurnAt = Instant.Never;\nif (step.Now < TurnAt)"),
        new("A member whose revision holds up a start never coordinates", "Coordination/RevisionStall.cs",
            "return IsStalled();", "return !FAULT && IsStalled();"),
        new("A restarted agent votes without stopping the rest of a group", "Startup/LeftOverCleanup.cs",
            "Clear([.. _unproven]);", "Clear(FAULT ? [] : [.. _unproven]);"),
    ];
}
