using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Live.Availability;

/// <summary>All that is kept of one incident.</summary>
/// <param name="Incident">Null: none is recorded, as for a first start or a failover that is still under way.</param>
/// <param name="Timeline">Null: no group moved, or its timeline is not kept.</param>
internal sealed record IncidentFile(Incident? Incident, FailoverStory? Timeline)
{
    public IReadOnlyList<ClusterOperation> Operations { get; init; } = [];

    public IReadOnlyList<RevisionInfo> Revisions { get; init; } = [];

    /// <value>Acknowledgements and silences.</value>
    public IReadOnlyList<AuditEntry> Notes { get; init; } = [];
}
