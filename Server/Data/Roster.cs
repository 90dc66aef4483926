namespace ClusterPortal.Server.Data;

/// <summary>The agents of another replica, and the clusters that somebody watches there.</summary>
/// <param name="Turn">Changes each time it is written.</param>
/// <param name="Age">By the database's clock.</param>
/// <param name="Agents">Null: the reader has seen this turn.</param>
public sealed record Roster(Guid Replica, int Turn, TimeSpan Age, IReadOnlyList<RosterEntry>? Agents, IReadOnlyList<Guid> Watched);
