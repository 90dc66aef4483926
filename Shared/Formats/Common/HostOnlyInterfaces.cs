using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Common;

/// <summary>Interfaces that hold a VIP behind a load balancer or router, and join no nodes. Files show only their names.</summary>
internal static class HostOnlyInterfaces
{
    public static bool Contains(string? device) => LoopbackPaths.IsLoopback(device)
        || device?.Split(':')[0].TrimEnd("0123456789".ToCharArray()) is "dummy" or "tunl" or "ip6tnl";
}
