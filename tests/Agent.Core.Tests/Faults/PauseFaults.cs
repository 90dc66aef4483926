namespace ClusterPortal.Agent.Core.Tests.Faults;

/// <summary>The rules for a pause of the network, each broken once.</summary>
internal static class PauseFaults
{
    public static readonly IReadOnlyList<PlantedFault> All =
    [
        new("A hold feeds the watchdog", "ClusterNode.cs",
            "|| !_groups.Table.AnyOutlivesLease", "|| (FAULT && _groups.Table.AnyIsHeld) || !_groups.Table.AnyOutlivesLease"),
        new("A group that is taken over by timeout is held", "Configuration/HoldLimits.cs",
            "group.Takeover != TakeoverPolicy.Timeout", "(FAULT || group.Takeover != TakeoverPolicy.Timeout)"),
        new("A held group resumes on an old order",
            new Edit("Groups/LocalGroup.cs", "WasHeld = true;", "WasHeld = true; if (FAULT) Obeyed = default;"),
            new Edit("Groups/LocalGroup.cs", "&& term <= Hold?.Term", "&& !FAULT && term <= Hold?.Term")),
        new("A held standby is marked as covered", "Promotion/CopyWatch.cs",
            "= session.UnseenCopies", "= FAULT ? [] : session.UnseenCopies"),
        new("A hold never ends", "Holding/GroupHolds.cs",
            "since + LengthFor(group))).", "since + LengthFor(group) * (FAULT ? 1000 : 1)))."),
        new("A holder that is taken for fenced runs on", "Holding/GroupHolds.cs", "|| IsReplaced(", "|| !FAULT && IsReplaced("),
        new("A latecomer is fenced at once", "Membership/Latecomers.cs", "if (IsRecovering &&", "if (!FAULT && IsRecovering &&"),
        new("A fence request outlasts its node's return", "Fencing/Fencer.cs",
            "|| !attempt.IsForSilence", "|| FAULT || !attempt.IsForSilence"),
        new("A stunned node is fenced at once", "Coordination/StopProof.cs",
            "if (!GroupServices.AnyIn(group))", "if (FAULT || !GroupServices.AnyIn(group))"),
        new("Another member is asked to use a distrusted fence device", "Fencing/Fencer.cs",
            "if (!failure.DistrustsDevice)", "if (FAULT || !failure.DistrustsDevice)"),
        new("A member fences after its order has ended", "Fencing/Fencer.cs",
            "foreach (var order in ended)", "foreach (var order in FAULT ? [] : ended)"),
        new("A carrier that all nodes lack stops a service", "Groups/Successors.cs",
            "(report.LacksLink)", "(!FAULT && report.LacksLink)"),
    ];
}
