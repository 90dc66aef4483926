using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Shared.Formats.Pacemaker;

/// <summary>A constraint of one unit on another.</summary>
/// <param name="Source">Where the configuration asks for it.</param>
internal sealed record Link(ConstraintKind Kind, Unit Other, CibElement Source)
{
    public bool Optional { get; init; }
}
