namespace ClusterPortal.Shared.Status.Changes;

/// <summary>What <c>start</c> or <c>stop</c> asks of a group. It counts also if the topology says so already.</summary>
public sealed record GroupGoal(string Group, bool Runs);
