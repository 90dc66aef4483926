using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Client.Model.History;

/// <summary>One incident, and what people did from two minutes before it until an hour after it.</summary>
/// <param name="Incident">Null: none is recorded, as for a first start or a failover that is still under way.</param>
/// <param name="Timeline">Null: no group moved, or its timeline is not kept.</param>
public sealed record IncidentRecord(Incident? Incident, FailoverStory? Timeline)
{
    public static readonly IncidentRecord None = new(Incident: null, Timeline: null);

    public IReadOnlyList<ClusterOperation> Operations { get; init; } = [];

    public IReadOnlyList<RevisionInfo> Revisions { get; init; } = [];

    /// <value>Acknowledgements and silences.</value>
    public IReadOnlyList<AuditEntry> Notes { get; init; } = [];
}
