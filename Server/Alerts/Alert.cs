namespace ClusterPortal.Server.Alerts;

/// <summary>What is sent: one message for all that happened close together.</summary>
public sealed record Alert(string Cluster, DateTimeOffset At, IReadOnlyList<string> Lines);
