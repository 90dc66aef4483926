using ClusterPortal.Client.Model.History;
using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Pages;

/// <summary>Traffic history, connections, availability and failover readiness.</summary>
public sealed partial class Portal
{
    public Task<Answer<TrafficHistory>> Traffic(
        string cluster, string service, int hours, string? realServer, DateTimeOffset? at, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, _ => traffic.ReadAsync(cluster, service, hours, realServer, at, cancellationToken));

    public Task<Answer<IReadOnlyList<ClusterEvent>>> ServerEvents(
        string cluster, DateTimeOffset? at, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, async _ =>
        {
            var found = new List<ClusterEvent>();
            foreach (var kind in (string[])[EventKind.CheckFailed, EventKind.CheckRecovered, EventKind.OperatorAction])
                found.AddRange((await Events(cluster, new(Kind: kind, At: at), cancellationToken)).Events);
            return Answers.Ok<IReadOnlyList<ClusterEvent>>(found);
        });

    public Task<Answer<ConnectionList>> Connections(
        string cluster, string service, ConnectionFilter filter, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, _ => connectionLists.ReadAsync(cluster, service, filter, cancellationToken));

    public Task<Answer<IncidentPage>> Incidents(string cluster, IncidentQuery query, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, _ => incidents.ReadAsync(cluster, query, cancellationToken));

    public Task<Answer<IncidentSelection>> FindIncidents(
        string cluster, IncidentFilter filter, TimeRange range, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, async _ =>
        {
            if (live.Find(cluster) is not { } there)
                return Answers.NoCluster<IncidentSelection>(cluster);
            var all = await incidents.AroundAsync(there, filter.Subject, range, filter.At, cancellationToken);
            var found = filter.Apply(all, range);
            return Answers.Ok(found with { Rows = await incidents.ExplainAsync(there, found.Rows, cancellationToken) });
        });

    public Task<Answer<IncidentRecord>> IncidentAt(string cluster, DateTimeOffset moment, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, async _ => (await incidentFiles.AtAsync(cluster, moment, cancellationToken)).As(RecordOf));

    public Task<Answer<IncidentRecord>> IncidentOfFailover(string cluster, long id, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, async _ => (await incidentFiles.OfFailoverAsync(cluster, id, cancellationToken)).As(RecordOf));

    public Task<Answer<IReadOnlyList<AvailabilityRow>>> AvailabilityByPeriod(string cluster,
        IReadOnlyList<(SubjectKind Kind, string Name)> subjects, IReadOnlyList<TimeRange> periods,
        CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, async _ =>
        {
            if (live.Find(cluster) is not { } there)
                return Answers.NoCluster<IReadOnlyList<AvailabilityRow>>(cluster);
            var times = await availability.ByPeriodAsync(there, subjects, periods, cancellationToken);
            var rows = subjects.Zip(times, (subject, own) => new AvailabilityRow(subject.Kind, subject.Name, own));
            return Answers.Ok<IReadOnlyList<AvailabilityRow>>([.. rows]);
        });

    public Task<Answer<FailoverReadiness>> Readiness(string cluster, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, async _ => live.Find(cluster) is { } there
            ? Answers.Ok(await readiness.OfAsync(there, cancellationToken))
            : Answers.NoCluster<FailoverReadiness>(cluster));

    private static IncidentRecord RecordOf(IncidentFile file) =>
        new(file.Incident, file.Timeline) { Operations = file.Operations, Revisions = file.Revisions, Notes = file.Notes };
}
