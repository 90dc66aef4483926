namespace ClusterPortal.Server.Data;

/// <summary>A cluster's events from one id to another, both included.</summary>
public sealed record EventRange(Guid ClusterId, string Cluster, long First, long Last);
