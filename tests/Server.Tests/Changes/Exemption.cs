namespace ClusterPortal.Server.Tests.Changes;

/// <summary>Something that a run tolerates or does not try.</summary>
/// <param name="Limit">Its words under "Plans and placement" in docs/limits.md, or "Further limits" in docs/dev/protocol.md.</param>
internal sealed record Exemption(string Name, string Limit)
{
    public static readonly Exemption FencedInRollback = new("a caveat's node is fenced in a rollback", "a rollback would fence a node");
    public static readonly Exemption StaysStopped = new("a client of a caveat's group is not served", "a group would stay stopped");
    public static readonly Exemption Restarts = new("a client of a caveat's group is interrupted", "a group may restart");
    public static readonly Exemption FencedAgain =
        new("an absent node is fenced again", "fences an absent node again after each initdead");
    public static readonly Exemption LostStandby = new("a rollback for a group's standby", "a node can no longer run an edited group");
    public static readonly Exemption FaultyDirector =
        new("a service is on a director without servers, which does not yield here", "only while all running directors are 0.7.0");
    public static readonly Exemption HiddenFault = new("no edit that hides failing checks", "check of the type `on`");
    public static readonly Exemption TroubledGroup = new("no typo in groups tied to a critical problem", "judges only new problems");
    public static readonly Exemption Unmanaged = new("a client or move depends on an unmanaged group", "neither starts nor moves");
    public static readonly Exemption NoSurvivor = new("no power loss that ends quorum", "unless the remaining nodes have quorum");

    public static IReadOnlyList<Exemption> All { get; } =
    [
        FencedInRollback, StaysStopped, Restarts, FencedAgain, LostStandby, FaultyDirector, HiddenFault, TroubledGroup,
        Unmanaged, NoSurvivor,
    ];
}
