namespace ClusterPortal.Shared.Contracts;

/// <summary>
/// Values of <see cref="ReadinessRisk.Reason"/>. docs/problems.md is made from the comments, and from the remedy of the same name in
/// RiskRemedies.
/// </summary>
public static class RiskReason
{
    /// <summary>The previous quorum rule is still in force.</summary>
    public const string QuorumPending = "quorum-pending";

    /// <summary>One network failure would stop all heartbeats.</summary>
    public const string SinglePath = "single-path";

    /// <summary>The heartbeat paths would fail together.</summary>
    public const string SameInterface = "same-interface";

    /// <summary>Some nodes have only one heartbeat path.</summary>
    public const string PartialPath = "partial-path";

    /// <summary>The spare heartbeat paths are down.</summary>
    public const string PathDown = "path-down";

    /// <summary>Too few votes would remain.</summary>
    public const string NoQuorum = "no-quorum";

    /// <summary>A node that would be needed is lost already.</summary>
    public const string NodeMissing = "node-missing";

    /// <summary>The group can run on only one node.</summary>
    public const string NoOtherNode = "one-node";

    /// <summary>The failover would wait for an operator.</summary>
    public const string NoFencing = "no-fencing";

    /// <summary>Fencing would fail.</summary>
    public const string FenceDeviceDown = "fence-device-down";

    /// <summary>The successor is in standby.</summary>
    public const string Standby = "standby";

    /// <summary>The owner or its successor is in maintenance.</summary>
    public const string Maintenance = "maintenance";

    /// <summary>The group is unmanaged.</summary>
    public const string Unmanaged = "unmanaged";

    /// <summary>A fail count or a failed stop excludes the successor.</summary>
    public const string Failed = "failed";

    /// <summary>A condition, or something that its host lacks, excludes the successor.</summary>
    public const string Condition = "condition";

    /// <summary>Another group is in the way.</summary>
    public const string Constraint = "constraint";

    /// <summary>After a <c>move</c>, the group would stay although a weighted condition fails.</summary>
    public const string Pinned = "pinned";

    /// <summary>The node is the last real server of a virtual service.</summary>
    public const string LastRealServer = "last-real-server";

    /// <summary>The failover depends on software such as Patroni.</summary>
    public const string Leader = "leader";

    /// <summary>A database would have too few standbys to confirm a commit.</summary>
    public const string LastStandby = "cannot-commit";

    /// <summary>The failover would wait for a lease from a longer deadtime.</summary>
    public const string LongLease = "long-lease";

    /// <summary>Traffic could not reach the successor, or its port <see href="served.md#standbys">fails a test</see>.</summary>
    public const string DeliveryFailed = "delivery-failed";

    /// <summary>All announcements go through one router.</summary>
    public const string SingleRouter = "single-router";

    /// <summary>An active-active group has only one director left.</summary>
    public const string LastDirector = "last-director";

    /// <summary>No node would take over, for another reason.</summary>
    public const string Other = "other";
}
