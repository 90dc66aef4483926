using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Topology;

/// <summary>Resources that move together: started left to right, stopped right to left (a line of haresources).</summary>
public sealed record Group
{
    public required string Name { get; init; }

    public IReadOnlyList<Resource> Resources { get; set; } = [];

    /// <value>Nodes with scores, the higher the better; nodes that are not named follow by priority. Empty: by priority alone.</value>
    public IReadOnlyList<NodePreference> Preferences { get; set; } = [];

    /// <value>When set, only nodes named in <see cref="Preferences"/> may run the group.</value>
    public bool PreferredOnly { get; init; }

    public IReadOnlyList<GroupConstraint> Constraints { get; set; } = [];

    /// <value>0 by default. Added to the score of the node that runs the group.</value>
    public int Stickiness { get; init; }

    /// <value>Null: weights count in full.</value>
    public ScoreRange? ScoreRange { get; init; }

    /// <value>1 by default. Failures on a node after which the group may not run there.</value>
    public int MigrationThreshold { get; set; } = 1;

    /// <value>0 by default: failures count until cleanup, or until no other node can run the group. Else this many milliseconds.</value>
    public int FailureTimeoutMs { get; init; }

    /// <value>The cluster's, unless set.</value>
    public Failback? Failback { get; init; }

    /// <value>True: declared, stopped everywhere.</value>
    public bool Disabled { get; init; }

    /// <value>True: the cluster neither starts, stops, moves nor restarts it (Pacemaker: is-managed=false).</value>
    public bool? Unmanaged { get; init; }

    /// <value><see cref="TakeoverPolicy.Fencing"/> unless set.</value>
    public TakeoverPolicy? Takeover { get; init; }

    /// <value>True: it is meant that the loss of its owner needs an operator, so that is no problem in the status.</value>
    public bool? AcceptManualFailover { get; init; }

    /// <value>What each candidate node checks continuously; null: nothing. <see cref="GroupConditions.Of"/> has all that count.</value>
    public IReadOnlyList<NodeCondition>? Conditions { get; init; }

    /// <value>Commands that a node runs after its role in the group has changed; null: none.</value>
    public IReadOnlyList<NotifyHook>? Notify { get; init; }

    /// <value>A TCP port on which only the owner answers, for the health probe of a cloud's load balancer.</value>
    public int? ProbePort { get; init; }

    /// <value>What the other nodes ask of its first VIP, besides ARP and ping. The type off ends all its client tests.</value>
    public HealthCheck? ClientCheck { get; init; }

    /// <value>True: the group leaves its owner when no other node gets an answer from it any more.</value>
    public bool? MoveWhenNotServed { get; init; }

    /// <summary>All of it are clones: it runs on every member that may, and is never moved.</summary>
    [JsonIgnore]
    public bool OnEveryMember => Resources.Count > 0 && Resources.All(resource => resource.OnEveryMember);

    /// <summary>A cloud delivers the VIP. Its network may answer ARP for every address, so a probe proves no duplicate.</summary>
    public bool IsInCloud(IpResource vip) => ProbePort is not null || vip is { Attach: not null };

    /// <summary>The VIPs whose traffic a router or a cloud must be told to deliver to the owner.</summary>
    public IEnumerable<IpResource> DeliveredVips() => Resources.OfType<IpResource>().Where(vip => vip.Routed == true || IsInCloud(vip));
}

/// <param name="Node">The node's name.</param>
/// <param name="Score">The higher the better; below zero: never.</param>
public sealed record NodePreference(string Node, int Score)
{
    /// <value>Whether this node takes the group from a healthy owner with a lower score. The group's, unless set.</value>
    public Failback? Failback { get; init; }
}

/// <summary>The limits beyond which weights do not take a score, like 1 and 254 for a priority of VRRP.</summary>
public sealed record ScoreRange(int Lowest, int Highest);

/// <summary>How a group stands to another.</summary>
public sealed record GroupConstraint(ConstraintKind Kind, string Group)
{
    /// <value>For <see cref="ConstraintKind.After"/>: the order counts only when both groups start or both stop.</value>
    public bool? Optional { get; init; }

    /// <value>For <see cref="ConstraintKind.After"/>: this group is stopped while the other restarts in place.</value>
    public bool? Restart { get; init; }
}

[JsonConverter(typeof(JsonStringEnumConverter<ConstraintKind>))]
public enum ConstraintKind
{
    /// <summary>On the node that runs the other.</summary>
    [JsonStringEnumMemberName("with")] With,

    /// <summary>Never on the node that runs the other.</summary>
    [JsonStringEnumMemberName("apart")] Apart,

    /// <summary>Only once the other runs.</summary>
    [JsonStringEnumMemberName("after")] After,
}
