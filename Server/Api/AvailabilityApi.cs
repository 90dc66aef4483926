using ClusterPortal.Server.Live.Availability;
using ClusterPortal.Shared.Contracts;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>What clients got, in the last three years.</summary>
public static class AvailabilityApi
{
    private const string Period = "For the last 30 days, or with from and to for any period of the last three years. ";

    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/clusters/{cluster}/availability", Availability)
            .WithTags("Status").WithSummary("Availability and outages of each group's VIPs and each virtual service")
            .RequireAuthorization(Roles.Viewer)
            .WithDescription(Period + "Time that was unverified, or that no portal watched, never counts as served. "
                + "limit: the outages of each item.");
        api.MapGet("/clusters/{cluster}/incidents", ListIncidents)
            .WithTags("Status").WithSummary("Failovers, outages and planned moves, with cause, preceding change and downtime")
            .RequireAuthorization(Roles.Viewer)
            .WithDescription(Period + "Newest first. planned: only planned moves, or only the others. "
                + "subject: only those of this group or virtual service. cursor: from the previous page.");
    }

    /// <summary>Lists a page of the cluster's incidents.</summary>
    private static async Task<Results<Ok<IncidentPage>, ProblemHttpResult>> ListIncidents(
        string cluster, IncidentService incidents, CancellationToken cancellationToken,
        bool? planned = null, string? subject = null, string? cursor = null, int limit = IncidentQuery.UsualLimit,
        DateTimeOffset? from = null, DateTimeOffset? to = null)
    {
        var answer = await incidents.ReadAsync(cluster, new(limit, planned, subject, cursor, to) { From = from }, cancellationToken);
        return answer.Error is { } error ? Problems.Of(error) : TypedResults.Ok(answer.Value);
    }

    private static async Task<Results<Ok<ClusterAvailability>, ProblemHttpResult>> Availability(
        string cluster, AvailabilityService availability, CancellationToken cancellationToken,
        string? group = null, string? service = null, int limit = ClusterAvailability.UsualOutages,
        DateTimeOffset? from = null, DateTimeOffset? to = null)
    {
        List<(SubjectKind Kind, string Name)> named = [(SubjectKind.Group, group ?? ""), (SubjectKind.Service, service ?? "")];
        var answer = await availability.ReadAsync(cluster, named.FindAll(one => one.Name.Length > 0), limit, from, to, cancellationToken);
        return answer.Error is { } error ? Problems.Of(error) : TypedResults.Ok(answer.Value);
    }
}
