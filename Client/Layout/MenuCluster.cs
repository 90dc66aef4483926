namespace ClusterPortal.Client.Layout;

/// <summary>What the menu shows of the cluster that was opened last.</summary>
public sealed record MenuCluster(string Name, string Grade, int Services, int Nodes);
