using System.Text.Json.Serialization;

namespace ClusterPortal.Shared.Topology;

/// <summary>The user's BGP daemon, which announces the routed VIPs. The agent only reads its state.</summary>
public sealed record BgpRouting
{
    /// <summary>The daemon announces the addresses on this device.</summary>
    public const string RouteDevice = "cp-route";

    /// <summary>It announces those on this device with a shorter AS path, which beats the stale route of a previous owner.</summary>
    public const string ClaimDevice = "cp-claim";

    /// <summary>
    /// The host accepts packets for the addresses on this device, and the daemon does not announce them. The loopback would not serve,
    /// because FRR prefers it to the other two devices whatever the metric.
    /// </summary>
    public const string AcceptDevice = "cp-accept";

    public const int MostPeerings = 32;

    public required BgpDaemon Daemon { get; init; }

    /// <value>Names or neighbour addresses in the daemon's configuration; empty: all its BGP sessions.</value>
    public IReadOnlyList<string> Peerings { get; set; } = [];

    /// <value>10 by default.</value>
    public int ClaimSeconds { get; set; } = 10;

    /// <value>The daemon's control socket; where Debian has it unless set.</value>
    public string? Socket { get; init; }

    public static IEnumerable<IpResource> VipsOf(Group group)
    {
        return group.Resources.OfType<IpResource>().Where(vip => vip.Routed == true);
    }
}

[JsonConverter(typeof(JsonStringEnumConverter<BgpDaemon>))]
public enum BgpDaemon
{
    [JsonStringEnumMemberName("bird")] Bird,
    [JsonStringEnumMemberName("frr")] Frr,

    /// <summary>Any daemon and protocol, such as OSPF. The agent keeps the devices, and asks nothing.</summary>
    [JsonStringEnumMemberName("other")] Other,
}
