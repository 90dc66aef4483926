namespace ClusterPortal.Server.Data;

/// <summary>The start of a group on a node, or a coordinator's order for it.</summary>
/// <param name="Kind">That of its event.</param>
/// <param name="Cause">Why the order was given; empty if the event does not say.</param>
public sealed record GroupStep(DateTimeOffset At, string Node, string Kind, string Cause);
