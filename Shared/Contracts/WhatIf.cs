namespace ClusterPortal.Shared.Contracts;

/// <summary>What would happen if: all of it at once, from how the cluster stands now.</summary>
public sealed record WhatIfQuestion
{
    public const int MostSwitchRebootSeconds = 600;

    /// <value>Nodes that lose their power.</value>
    public IReadOnlyList<string> NodesLost { get; set; } = [];

    /// <value>Links between nodes that lose their heartbeats.</value>
    public IReadOnlyList<LinkCut> Cuts { get; set; } = [];

    /// <value>Real servers that stop answering, as <c>service/address:port</c>.</value>
    public IReadOnlyList<string> ServersLost { get; set; } = [];

    /// <value>Ping groups that a node no longer reaches. All others stay as they are now.</value>
    public IReadOnlyList<PingLoss> PingsLost { get; set; } = [];

    /// <value>A switch reboots: every network link of every node is down for this long, at most 600. The look ahead follows it.</value>
    public int? SwitchRebootSeconds { get; init; }

    /// <value>A topology to use instead of the newest revision's, as JSON text.</value>
    public string? Document { get; init; }

    /// <value>How far to look ahead; 60 by default, at most 600.</value>
    public int Seconds { get; set; } = 60;
}

/// <summary>Heartbeats that no longer arrive, on every path.</summary>
/// <param name="From">The node that sends the heartbeats.</param>
/// <param name="To">The node that no longer gets them.</param>
/// <param name="BothWays">False: only those from <paramref name="From"/> to <paramref name="To"/> are lost.</param>
public sealed record LinkCut(string From, string To, bool BothWays = true);

/// <param name="Node">The node that no longer gets an answer.</param>
/// <param name="Group">The name of a ping group.</param>
public sealed record PingLoss(string Node, string Group);

/// <summary>How the cluster would stand, by the agents' own decisions in virtual time.</summary>
public sealed record WhatIfAnswer
{
    /// <value>The sets of nodes that would still hear each other.</value>
    public IReadOnlyList<PredictedPartition> Partitions { get; set; } = [];

    /// <value>Where each group runs now, and where it would run.</value>
    public IReadOnlyList<PredictedGroup> Groups { get; set; } = [];

    /// <value>Services with real servers that no longer answer.</value>
    public IReadOnlyList<PredictedService> Services { get; set; } = [];

    /// <value>What the agents would say, in order; at most 500.</value>
    public IReadOnlyList<PredictedEvent> Timeline { get; set; } = [];

    /// <value>What the answer rests on where it is not known: e.g. a node that has not reported. In English.</value>
    public IReadOnlyList<string> Notes { get; set; } = [];
}

/// <param name="Members">The nodes that hear each other.</param>
/// <param name="Votes">The votes that they have together.</param>
/// <param name="VotesNeeded">How many votes make quorum.</param>
/// <param name="Quorate">The partition has quorum.</param>
/// <param name="Coordinator">The node that places the groups. Null: without quorum.</param>
public sealed record PredictedPartition(IReadOnlyList<string> Members, int Votes, int VotesNeeded, bool Quorate, string? Coordinator);

/// <param name="Group">The group's name.</param>
/// <param name="Before">Where it runs now; null: nowhere.</param>
/// <param name="After">Where it would run; null: nowhere.</param>
/// <param name="GapMs">How long its addresses would not answer; null: it would not move, or not come back.</param>
/// <param name="Candidates">Each node, and why it would or would not be chosen.</param>
public sealed record PredictedGroup(string Group, string? Before, string? After, double? GapMs, IReadOnlyList<CandidateReport> Candidates);

/// <param name="Service">The virtual service's name.</param>
/// <param name="Left">Real servers that would still take new connections.</param>
/// <param name="Fallback">The fallback server, when it would stand in.</param>
public sealed record PredictedService(string Service, IReadOnlyList<string> Left, string? Fallback);

/// <param name="AtMs">The time since the simulated fault.</param>
/// <param name="Node">The node that would report it.</param>
/// <param name="Kind">What would happen, as a stable word such as <c>node-dead</c>.</param>
/// <param name="Severity">How much attention it would need.</param>
/// <param name="Data">Details by name, which depend on the kind.</param>
public sealed record PredictedEvent(double AtMs, string Node, string Kind, EventSeverity Severity, IReadOnlyDictionary<string, string> Data);

/// <summary>The same for real: agents drop heartbeats for a time, and take them again by themselves even when the portal is gone.</summary>
/// <param name="Name">A preset's name (<c>firewall</c>), or a person's word.</param>
/// <param name="Steps">The faults, which are played one after the other.</param>
/// <param name="Why">The reason, for the history and the audit log.</param>
public sealed record DrillPlan(string Name, IReadOnlyList<DrillStep> Steps, string Why = "");

/// <param name="Name">A label for the step in the report.</param>
/// <param name="Cuts">The links that are cut during the step, both ways.</param>
/// <param name="Seconds">How long; at most 300.</param>
public sealed record DrillStep(string Name, IReadOnlyList<LinkCut> Cuts, int Seconds);

/// <param name="Name">The step's label.</param>
/// <param name="Cuts">The links that the step cuts.</param>
/// <param name="Predicted">What the simulation expected.</param>
/// <param name="Happened">What the real cluster did. Null: not yet.</param>
/// <param name="AsPredicted">Partitions, quorum and owners are the same.</param>
public sealed record DrillStepReport(string Name, IReadOnlyList<LinkCut> Cuts, DrillOutcome Predicted, DrillOutcome? Happened, bool? AsPredicted);

/// <param name="Partitions">The sets of nodes that still hear each other.</param>
/// <param name="Owners">Groups and where they run; a group that runs nowhere has no node.</param>
public sealed record DrillOutcome(IReadOnlyList<PredictedPartition> Partitions, IReadOnlyList<GroupOwner> Owners);

/// <param name="Group">The group's name.</param>
/// <param name="Node">Where it runs. Null: nowhere.</param>
public sealed record GroupOwner(string Group, string? Node);
