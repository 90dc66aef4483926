namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// Why the coordinator stops, starts or migrates a group: the field <c>cause</c> of <see cref="EventKind.OrderGiven"/>, and
/// <see cref="PlacementReport.Cause"/>. Where <see cref="FailoverStory.Cause"/> has the same cause, it has the same string.
/// </summary>
public static class OrderCause
{
    /// <summary>The coordinator knows of no previous owner: the group is new, or the coordinator's agent has restarted.</summary>
    public const string FirstStart = "start";

    /// <summary>The owner left the view without a shutdown notice, or its agent restarted and lost the group.</summary>
    public const string NodeLost = "node-dead";

    /// <summary>A resource failed, or did not start.</summary>
    public const string ResourceFailed = "group-failed";

    /// <summary>An operator moved the group.</summary>
    public const string Move = "move";

    /// <summary>The owner is in standby, or its agent shuts down.</summary>
    public const string Standby = "standby";

    /// <summary>A better node is eligible.</summary>
    public const string Failback = "failback";

    /// <summary>A constraint ties the group to another one that moves or stops.</summary>
    public const string Constraint = "constraint";

    /// <summary>A condition, its weight, a ping group or a promotion score counts against the owner.</summary>
    public const string Condition = "condition";

    /// <summary>A revision changed the group, or where it may run.</summary>
    public const string Topology = "topology";

    /// <summary>The group also runs on another node.</summary>
    public const string Duplicate = "duplicate";

    /// <summary>The owner stopped the group by itself, as it does when it loses its lease.</summary>
    public const string Stopped = "stopped";

    /// <summary>Watched software has moved the group, and does not say why.</summary>
    public const string Watched = "watched";
}
