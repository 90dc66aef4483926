using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Planning;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;
using Microsoft.AspNetCore.Http.HttpResults;

namespace ClusterPortal.Server.Api;

/// <summary>Predicts what a real call will interrupt: a warning for its response, or a refusal if the caller allows less.</summary>
internal sealed partial class ImpactGuard(PlanService plans, ClusterLoader loader, TimeProvider time, ILogger<ImpactGuard> log)
{
    public const string Header = "X-Service-Impact";

    private const string RefusalType = "impact-not-allowed";

    /// <summary>A caller who allows everything waits no longer than this for the warning.</summary>
    private static readonly TimeSpan LongestForWarning = TimeSpan.FromSeconds(5);

    public Task<Clearance> ChangeAsync(HttpContext http, string? allow, string cluster, string etag, ClusterTopology topology) =>
        RevisionAsync(http, allow, cluster, etag, cancel => plans.OutlookAsync(cluster, topology, askNodes: IsStrict(allow), cancel));

    public Task<Clearance> RollbackAsync(HttpContext http, string? allow, string cluster, string etag, long number) =>
        RevisionAsync(http, allow, cluster, etag,
            cancel => plans.RollbackOutlookAsync(cluster, number, askNodes: IsStrict(allow), cancel));

    /// <param name="obstacle">Why the action would only wait. Unless everything is allowed, that is a refusal too.</param>
    public async Task<Clearance> ActionAsync(HttpContext http, string? allow, string cluster, OperationRequest request, Sentence? obstacle)
    {
        if (obstacle is not null && IsStrict(allow))
            return new(null, Problems.Of(PortalError.Of(Codes.Conflict, obstacle)));
        return await CheckAsync(http, allow, cancel => plans.ActionOutlookAsync(cluster, request, cancel));
    }

    private static bool IsStrict(string? allow) => allow is Allowance.None or Allowance.Interruption;

    /// <summary>A call with an old ETag is not predicted, so that it gets its 412.</summary>
    private async Task<Clearance> RevisionAsync(
        HttpContext http, string? allow, string cluster, string etag, Func<CancellationToken, Task<Outlook>> predict) =>
        (await loader.FindAsync(cluster, etag, http.RequestAborted))?.Head.ETag == etag
            ? await CheckAsync(http, allow, predict)
            : new(null, null);

    private async Task<Clearance> CheckAsync(HttpContext http, string? allow, Func<CancellationToken, Task<Outlook>> predict)
    {
        allow ??= Allowance.Stop;
        if (allow is not (Allowance.None or Allowance.Interruption or Allowance.Stop))
            return new(null, Problems.Invalid("allow must be none, interruption or stop.", "/allow", "unknown-value"));
        var outlook = IsStrict(allow) ? await predict(http.RequestAborted) : await TryAsync(predict, http.RequestAborted);
        var needed = Allowance.NeededFor(outlook?.Impacts ?? []);
        if (needed != Allowance.Stop && outlook is not { Caveats: [] })
            needed = "unknown";
        if (needed != Allowance.None)
            http.Response.Headers[Header] = needed;
        if (outlook is null)
            return new(null, null);
        IReadOnlyList<Impact> listed = [.. outlook.Impacts.Take(ProblemLimits.Most)];
        List<string> reasons = [.. Allowance.Exceeding(allow, outlook.Impacts).Select(impact => impact.Message), .. outlook.Caveats];
        if (!IsStrict(allow) || reasons.Count == 0)
            return new(listed.Count == 0 ? null : listed, null);
        var more = reasons.Count > 1 ? $" impacts and caveats list {reasons.Count - 1} more." : "";
        return new(null, Problems.Of(StatusCodes.Status409Conflict, RefusalType,
            $"Nothing was changed, because allow={allow} forbids this: {reasons[0]}{more}",
            new(StringComparer.Ordinal) { ["impacts"] = listed, ["caveats"] = outlook.Caveats }));
    }

    /// <summary>A prediction that fails or takes long must not keep an operator from acting. Null: it gave no result.</summary>
    private async Task<Outlook?> TryAsync(
        Func<CancellationToken, Task<Outlook>> predict, CancellationToken aborted)
    {
        using var limit = new CancellationTokenSource(LongestForWarning, time);
        var cancel = limit.Token;
        try
        {
            return await Task.Run(() => predict(cancel), cancel).WaitAsync(cancel);
        }
        catch (Exception e) when (!aborted.IsCancellationRequested)
        {
            NotPredicted(log, e is OperationCanceledException ? null : e);
            return null;
        }
    }

    [LoggerMessage(LogLevel.Warning, "The impact of a request could not be predicted in time, so its response carries no warning")]
    private static partial void NotPredicted(ILogger log, Exception? e);

    /// <param name="Impacts">For the response; null: none.</param>
    /// <param name="Refusal">Null: the call may go on.</param>
    internal sealed record Clearance(IReadOnlyList<Impact>? Impacts, ProblemHttpResult? Refusal);
}
