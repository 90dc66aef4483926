namespace ClusterPortal.Agent.Core.Model;

/// <summary>This node grants to <paramref name="Node"/> only while that node's watchdog resets it within the timeout.</summary>
/// <param name="Timeout">See <see cref="Heartbeat.Watchdog"/>.</param>
/// <param name="Votes">The agreement on the votes under which the record was made: <see cref="VoteState.Since"/>.</param>
public sealed record WatchdogRecord(string Node, TimeSpan Timeout, ulong Votes);

/// <summary>A <see cref="WatchdogRecord"/> of the agreement that the heartbeat names.</summary>
public readonly record struct WatchdogEntry(string Node, TimeSpan Timeout);
