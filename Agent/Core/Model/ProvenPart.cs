namespace ClusterPortal.Agent.Core.Model;

/// <summary>The first resources of a group, with which it last served. Those after them were appended and have not run yet.</summary>
/// <param name="Hash">As in <see cref="GroupEntry.Hash"/>.</param>
public sealed record ProvenPart(string Group, uint Hash);
