namespace ClusterPortal.Shared.Contracts;

/// <summary>The <see cref="CandidateReport.Reason"/> of a node that is ruled out. docs/problems.md is made from the comments.</summary>
public static class ExclusionReason
{
    /// <summary>The node is off or partitioned.</summary>
    public const string NotMember = "not-member";

    /// <summary>Set by an operator or the topology, or the agent is shutting down.</summary>
    public const string Standby = "standby";

    /// <summary>The node is given no groups.</summary>
    public const string Maintenance = "maintenance";

    /// <summary>A <see href="placement.md#conditions">condition</see> without a weight fails there.</summary>
    public const string Condition = "condition";

    /// <summary>
    /// The host lacks an interface, a carrier, a gateway's network, <c>ip_vs</c> or a promotion score, its DRBD copy is stale, or
    /// <see href="placement.md#nodes-that-traffic-does-not-reach">traffic does not reach it</see>.
    /// </summary>
    public const string Host = "host";

    /// <summary>Another node's copy of a <see href="guides/drbd.md#promotable-clones">promotable clone</see> has better data.</summary>
    public const string PromotionScore = "promotion-score";

    /// <summary>
    /// The group reached its migration threshold there, or failed to start. <c>cleanup</c> or the failure timeout ends this.
    /// </summary>
    public const string Failed = "failed";

    /// <summary>A resource with <c>onFail: stop</c> failed on some node.</summary>
    public const string StoppedByFailure = "stopped-by-failure";

    /// <summary>An <see href="placement.md#unordered-copies">unordered copy</see> runs on another node.</summary>
    public const string CopyElsewhere = "copy-elsewhere";

    /// <summary>The node is the witness, or the group needs a director.</summary>
    public const string NoRole = "no-role";

    /// <summary>The node has a negative score, or <c>preferredOnly</c> excludes it.</summary>
    public const string NotPreferred = "not-preferred";

    /// <summary>A group that this one must run with runs elsewhere, or nowhere.</summary>
    public const string With = "with";

    /// <summary>A group that must start first runs nowhere.</summary>
    public const string After = "after";

    /// <summary>A group that this one must avoid runs there.</summary>
    public const string Apart = "apart";

    /// <summary>Another node reaches more ping groups.</summary>
    public const string PingLost = "ping-lost";

    /// <summary>A group that must move along cannot run there.</summary>
    public const string Followers = "followers";

    /// <summary>The group, or its first resource, is disabled.</summary>
    public const string Disabled = "disabled";

    /// <summary>The group is <see href="placement.md#maintenance-and-unmanaged-groups">unmanaged</see> and does not run there.</summary>
    public const string Unmanaged = "unmanaged";
}
