namespace ClusterPortal.Agent.Simulation;

/// <summary>A reason for which a check accepts what it would otherwise report.</summary>
/// <param name="Limit">Words of the sentence that says so, in docs/limits.md or under "Further limits" in docs/dev/protocol.md.</param>
internal sealed record Exemption(string Name, string Limit)
{
    public static readonly Exemption SecondQuorum = new(
        "run ended: nodes without their state formed a quorum under other voters", "form a quorum of their own");

    public static readonly Exemption LostRecord = new(
        "a record was lost with the disks of all voters that had it", "are lost with the disks of all voters");

    public static readonly Exemption OldRecord = new(
        "after such a loss, the attributes of a node without a vote replaced newer ones", "may later bring its old ones back");

    public static readonly Exemption RepeatedTerm = new(
        "a term was used again by a split pair, or after a loss of state", "can use a view's term again");

    public static readonly Exemption SplitBrain = new("two owners in a partition where one vote is enough", "allow split-brain");

    public static readonly Exemption BareInterface = new(
        "a hung or dead owner answered on an interface without tc filters", "appears or loses its eBPF programs");

    public static readonly Exemption SlowMerge = new(
        "two owners in a pair, while heartbeats were lost or their group was changing", "keeps both owners while");

    public static readonly Exemption OwnLease = new(
        "a start beside a node whose lease needs no grants", "Leases exclude no second owner");

    public static readonly Exemption SecondCopy = new("a second copy after a takeover by timeout", "accepts a second copy");

    public static readonly Exemption NeedsFencing = new(
        "a group waited for a dead node without fencing or a watchdog", "to fail over from a dead node");

    public static readonly Exemption Frozen = new(
        "a frozen group ran without quorum, or without a group that it needs", "a node without quorum keeps its groups");

    public static readonly Exemption LateStop = new("a VIP's stop waited for a dependent group", "stops after the groups that depend");

    public static readonly Exemption RemovedIsOff = new("a removed node with services was switched off", "Switch a removed node off");

    public static readonly Exemption LeftRunning = new(
        "a clone or route that a crashed agent left outlasted the next agent's shutdown", "that a crashed agent has left");

    public static readonly Exemption ClonedPrimary = new("a cloned primary ran on several nodes", "which copy bootstraps");

    public static readonly Exemption DrbdSnapshot = new(
        "an undetectable change of a DRBD disk was left out or invalidated", "Two states of one DRBD generation");

    public static readonly Exemption CoresChoice = new(
        "the core's own choice of a target or partition was taken as right", "does not judge which of several");
}
