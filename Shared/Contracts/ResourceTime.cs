namespace ClusterPortal.Shared.Contracts;

/// <summary>How long a resource took on one node, measured by its agent.</summary>
/// <param name="Resource">The resource's name.</param>
/// <param name="Group">The group that contains it.</param>
/// <param name="StartMs">Its last successful start; null: none since the agent started.</param>
/// <param name="StopMs">Its last successful stop while it ran; null: none since the agent started.</param>
public sealed record ResourceTime(string Resource, string Group, double? StartMs, double? StopMs);
