using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Topology;

/// <summary>A rule of the routing policy database, as in ip-rule(8) (keepalived: virtual_rules).</summary>
public sealed record RuleResource : Resource
{
    /// <summary>The same rule on two nodes does no harm.</summary>
    public RuleResource() => Exclusive = false;

    /// <value>Rules with lower numbers are tried first. The main table's rule has 32766.</value>
    public required int Priority { get; init; }

    public string? From { get; init; }

    public string? To { get; init; }

    public long? Fwmark { get; init; }

    public string? IncomingInterface { get; init; }

    public string? OutgoingInterface { get; init; }

    /// <value>The main table unless this or <see cref="TableName"/> is set.</value>
    public long? Table { get; init; }

    /// <value>A name from the node's /etc/iproute2/rt_tables.</value>
    public string? TableName { get; init; }

    /// <value>For a rule without addresses, which is an IPv4 rule otherwise.</value>
    public bool? Ipv6 { get; init; }

    [JsonIgnore]
    public override string Identity => "rule " + RoutingText.Of(this);
}
