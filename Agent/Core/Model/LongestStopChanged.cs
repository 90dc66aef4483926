namespace ClusterPortal.Agent.Core.Model;

/// <summary>See <see cref="Heartbeat.LongestStop"/>. It depends on this node's units and OCF agents.</summary>
public sealed record LongestStopChanged(TimeSpan Longest) : NodeInput;
