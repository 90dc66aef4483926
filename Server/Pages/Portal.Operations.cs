using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Pages;

/// <summary>What takes its time, and what only asks.</summary>
public sealed partial class Portal
{
    private const int MaxOperations = 200;

    public Task<Answer<ClusterOperation>> Apply(
        string cluster, string document, string etag, string why, string? accept, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, async actor => TopologyText.Parse(document) is { Error: { } error }
            ? new Answer<ClusterOperation>(null, error)
            : (await admission.StageAsync(new(actor, cluster, ReadEdited(cluster, document), etag, why), new(Accept: accept),
                cancellationToken)).Answer);

    public Task<Answer<ClusterOperation>> StageRollback(
        string cluster, long number, string etag, string why, string? accept, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, async actor =>
        {
            var edit = await topologies.RollbackEditAsync(actor, cluster, number, etag, why, cancellationToken);
            return edit.Error is { } error ? new Answer<ClusterOperation>(null, error)
                : (await admission.StageAsync(edit.Value!, new(Accept: accept), cancellationToken)).Answer;
        });

    public Task<Answer<TopologyPlan>> PlanAction(
        string cluster, OperationRequest request, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, _ => plans.PlanActionAsync(cluster, request, cancellationToken));

    public Task<Answer<IReadOnlyList<ExportedFile>>> Export(string cluster, string format, long? revision = null, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, _ => exports.ExportAsync(cluster, format, revision, cancellationToken));

    public Task<Answer<WhatIfAnswer>> WhatIf(string cluster, WhatIfQuestion question, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Viewer, _ => whatIf.AskAsync(cluster, question, cancellationToken));

    public Task<IReadOnlyList<DrillPlan>> DrillPresets(string cluster, CancellationToken cancellationToken = default) =>
        Task.FromResult(live.Find(cluster) is { } there ? Drills.DrillPresets.Of(there.Snapshots.Now) : []);

    public Task<Answer<ClusterOperation>> Drill(string cluster, DrillPlan plan, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, actor => admission.DrillAsync(actor, cluster, plan, cancellationToken));

    public Task<Answer<ClusterOperation>> Start(
        string cluster, OperationRequest request, string? accept, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, async actor =>
            (await admission.ActAsync(actor, cluster, request, ConsentTo(request, accept), cancellationToken)).Answer);

    // A take-over has no plan. Whoever accepts no impact from it wants its preflight to refuse every risk.
    private static Consent ConsentTo(OperationRequest request, string? accept) =>
        request.Kind == OperationKind.TakeOver && accept == TopologyPlan.NoImpact ? new(Allowance.None) : new(Accept: accept);

    public Task<Answer<ImportReport>> Collect(
        string cluster, CollectRequest request, bool dryRun, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => collecting.CollectAsync(actor, cluster, request, dryRun, cancellationToken));

    public Task<Answer<TopologyPlan>> PlanCancel(string cluster, Guid operation, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, _ => plans.PlanCancelAsync(cluster, operation, cancellationToken));

    public Task<Answer<ClusterOperation>> Cancel(
        string cluster, Guid operation, string? accept, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, async actor =>
            (await admission.CancelAsync(actor, cluster, operation, new(Accept: accept), cancellationToken)).Answer);

    public async Task<IReadOnlyList<ClusterOperation>> Operations(string cluster, CancellationToken cancellationToken = default) =>
        live.Find(cluster)?.Head is { } head ? await operationStore.NewestAsync(head.Id, before: null, MaxOperations, cancellationToken) : [];

    public async Task<ClusterStatus?> StatusAt(string cluster, DateTimeOffset at, CancellationToken cancellationToken = default) =>
        live.Find(cluster) is { } there ? await past.AtAsync(there, at, cancellationToken) : null;
}
