namespace ClusterPortal.Client.Shell.HostSetup;

/// <summary>The interface on which some traffic arrives at a host. A firewall with zones admits the traffic only there.</summary>
/// <param name="Interface">Null: the one that leads to <paramref name="Address"/>.</param>
/// <param name="Address">An address or network on that link. Null: the default route's.</param>
internal sealed record Ingress(string? Interface, string? Address = null);
