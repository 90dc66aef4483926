namespace ClusterPortal.Shared.Contracts;

/// <summary>A node holds a revision that the portal's database lacks, and the portal could not recover it.</summary>
public sealed record UnknownRevision(string Node, long Number);
