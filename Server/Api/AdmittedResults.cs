using ClusterPortal.Server.Admission;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Live;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>The response to an admitted request: its result with a warning of what it interrupts, or its refusal.</summary>
internal static class AdmittedResults
{
    public const string Header = "X-Service-Impact";

    /// <summary>With the ETag to change it further.</summary>
    public static Results<Ok<RevisionInfo>, ProblemHttpResult> Saved(this HttpContext http, string cluster, Admitted<RevisionInfo> admitted)
    {
        if (Refusal(http, cluster, admitted) is { } refusal)
            return refusal;
        var saved = admitted.Answer.Value!;
        http.Response.Headers.ETag = TopologyETag.Of(saved.Number, saved.Hash);
        return TypedResults.Ok(saved with { Impacts = Listed(admitted) });
    }

    public static Results<Accepted<ClusterOperation>, ProblemHttpResult> Started(
        this HttpContext http, string cluster, Admitted<ClusterOperation> admitted) =>
        Refusal(http, cluster, admitted) is { } refusal ? refusal
        : ActionsApi.Accepted(cluster, admitted.Answer.Value! with { Impacts = Listed(admitted) });

    private static ProblemHttpResult? Refusal<T>(HttpContext http, string cluster, Admitted<T> admitted)
    {
        var (answer, outlook) = admitted;
        var needed = Allowance.NeededFor(outlook?.Impacts ?? []);
        if (needed != Allowance.Stop && outlook is not { Caveats: [] })
            needed = "unknown";
        if (needed != Allowance.None)
            http.Response.Headers[Header] = needed;
        if (answer.Error is not { } error)
            return null;
        // Who comes second is told what is there now.
        if (error.Code == Codes.PreconditionFailed && http.RequestServices.GetRequiredService<LiveClusters>().Find(cluster) is { } there)
            http.Response.Headers.ETag = there.Head.ETag;
        return error.Code != Codes.ImpactNotAllowed ? Problems.Of(error)
            : Problems.Of(StatusCodes.Status409Conflict, error.Code, error.Message,
                new(StringComparer.Ordinal) { ["impacts"] = Listed(admitted) ?? [], ["caveats"] = outlook!.Caveats });
    }

    private static IReadOnlyList<Impact>? Listed<T>(Admitted<T> admitted) =>
        admitted.Outlook?.Impacts is [_, ..] impacts ? [.. impacts.Take(ProblemLimits.Most)] : null;
}
