namespace ClusterPortal.Shared.Contracts;

/// <summary>A value that the OCF agents of coordinated clones share.</summary>
/// <param name="Name">The name under which the OCF agents read it.</param>
/// <param name="Value">The text that was last set.</param>
/// <param name="Lifetime">How long the value is kept: reboot, private (also until the reboot) or forever.</param>
/// <param name="Node">The node that it describes. Null: it belongs to the cluster.</param>
public sealed record AttributeReport(string Name, string Value, string Lifetime, string? Node = null);
