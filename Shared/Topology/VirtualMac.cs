namespace ClusterPortal.Shared.Topology;

/// <summary>A MAC address that moves with its VIPs. Each candidate has a macvlan device with it, and only the owner's sends.</summary>
public sealed record VirtualMac
{
    public required string Address { get; init; }

    /// <value>The name of the device, which the agent creates on the VIP's interface.</value>
    public required string Device { get; init; }

    /// <summary>The address that VRRP derives from a router ID (RFC 5798 section 7.3).</summary>
    public static string OfRouter(int id) => FormattableString.Invariant($"00:00:5e:00:01:{id:x2}");
}
