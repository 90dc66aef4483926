using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Pages;

/// <summary>Traffic history, connections, availability and failover readiness.</summary>
public sealed partial class Portal
{
    public Task<Answer<TrafficHistory>> Traffic(
        string cluster, string service, int hours, string? realServer, DateTimeOffset? at, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, _ => traffic.ReadAsync(cluster, service, hours, realServer, at, cancellationToken));

    public Task<Answer<ConnectionList>> Connections(
        string cluster, string service, ConnectionFilter filter, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, _ => connectionLists.ReadAsync(cluster, service, filter, cancellationToken));

    public Task<Answer<ClusterAvailability>> Availability(string cluster, IReadOnlyList<(SubjectKind Kind, string Name)> subjects,
        DateTimeOffset? at, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, _ => availability.ReadAsync(cluster, subjects, limit: 0, at, cancellationToken));

    public Task<Answer<IncidentPage>> Incidents(string cluster, IncidentQuery query, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, _ => incidents.ReadAsync(cluster, query, cancellationToken));

    public Task<Answer<FailoverReadiness>> Readiness(string cluster, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, async _ => live.Find(cluster) is { } there
            ? Answers.Ok(await readiness.OfAsync(there, cancellationToken))
            : Answers.NoCluster<FailoverReadiness>(cluster));
}
