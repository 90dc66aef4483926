using ClusterPortal.Server.Topologies;
using ClusterPortal.Server.WhatIf;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Server.Pages;

/// <summary>What takes its time, and what only asks.</summary>
public sealed partial class Portal
{
    private const int MaxOperations = 200;

    public Task<Answer<ClusterOperation>> Apply(string cluster, string document, string etag, string why, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => TopologyText.Parse(document) is { Error: { } error }
            ? Task.FromResult(new Answer<ClusterOperation>(null, error))
            : trials.ApplyAsync(actor, cluster, CanonicalJson.Read(document), etag, why, cancellationToken));

    public Task<Answer<ClusterOperation>> StageRollback(
        string cluster, long number, string etag, string why, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => trials.RollbackAsync(actor, cluster, number, etag, why, cancellationToken));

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
        AsAsync(Roles.Operator, actor => drills.StartAsync(actor, cluster, plan, cancellationToken));

    public Task<Answer<ClusterOperation>> Start(string cluster, OperationRequest request, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, actor => actions.StartAsync(actor, cluster, request, cancellationToken));

    public Task<Answer<ImportReport>> Collect(
        string cluster, CollectRequest request, bool dryRun, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Admin, actor => collecting.CollectAsync(actor, cluster, request, dryRun, cancellationToken));

    public Task<Answer<ClusterOperation>> Cancel(string cluster, Guid operation, CancellationToken cancellationToken = default) =>
        AsAsync(Roles.Operator, actor => operations.CancelAsync(actor, cluster, operation, cancellationToken));

    public async Task<IReadOnlyList<ClusterOperation>> Operations(string cluster, CancellationToken cancellationToken = default) =>
        live.Find(cluster)?.Head is { } head ? await operationStore.NewestAsync(head.Id, before: null, MaxOperations, cancellationToken) : [];

    public async Task<ClusterStatus?> StatusAt(string cluster, DateTimeOffset at, CancellationToken cancellationToken = default) =>
        live.Find(cluster) is { } there ? await past.AtAsync(there, at, cancellationToken) : null;
}
