namespace ClusterPortal.Shared.Contracts;

/// <summary>A node holds a revision that the portal's database lacks, and the portal could not recover it.</summary>
/// <param name="Node">The node that holds it.</param>
/// <param name="Number">The revision's number on that node.</param>
public sealed record UnknownRevision(string Node, long Number);
