namespace ClusterPortal.Client.Model.Fleet;

/// <param name="Kind">cluster, node, vip, service or server.</param>
/// <param name="Detail">Its addresses, or what it belongs to.</param>
/// <param name="Section">The page that shows it, relative to the cluster.</param>
public sealed record SearchHit(string Cluster, string Kind, string Name, string Detail, string Section);
