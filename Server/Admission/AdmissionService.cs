using ClusterPortal.Agent.Operations.Actions;
using ClusterPortal.Agent.Operations.Planning;
using ClusterPortal.Agent.Operations.WhatIf;
using ClusterPortal.Server.Access;
using ClusterPortal.Server.Agents;
using ClusterPortal.Server.Data;
using ClusterPortal.Server.Drills;
using ClusterPortal.Server.Live;
using ClusterPortal.Server.Operations;
using ClusterPortal.Server.Planning;
using ClusterPortal.Server.Topologies;
using ClusterPortal.Server.Trials;
using ClusterPortal.Shared.Contracts;

namespace ClusterPortal.Server.Admission;

/// <summary>
/// The way in for the requests that change a cluster. Each waits for its turn, is predicted from the result of those before it, is
/// compared with its caller's consent, and is stored before the next one has its turn.
/// </summary>
public sealed partial class AdmissionService(
    ClusterTurns turns, PlanService plans, TopologyService topologies, TrialService trials, ActionService actions, DrillService drills,
    OperationRunner runner, RevisionStore revisions, ClusterLoader loader, LiveClusters live, TimeProvider time,
    Situations situations, ChangeWatch watch, ILogger<AdmissionService> log)
{
    /// <summary>A caller who limits the impact is refused after this time without a turn.</summary>
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(90);

    /// <summary>Any other caller goes on after this time without a turn.</summary>
    private static readonly TimeSpan LongestWaitToWarn = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan LongestRollback = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(20);

    /// <summary>Gives all nodes a new revision at once, and has it watched afterwards.</summary>
    public Task<Admitted<RevisionInfo>> SaveAsync(TopologyEdit edit, Consent consent, CancellationToken cancellationToken) =>
        ChangeAsync(edit, consent, () => topologies.SaveAsync(edit, cancellationToken), cancellationToken);

    /// <summary>Starts the staged rollout of a new revision.</summary>
    public Task<Admitted<ClusterOperation>> StageAsync(TopologyEdit edit, Consent consent, CancellationToken cancellationToken) =>
        ChangeAsync(edit, consent, () => trials.StartAsync(edit, cancellationToken), cancellationToken);

    public async Task<Admitted<ClusterOperation>> ActAsync(
        Actor actor, string cluster, OperationRequest given, Consent consent, CancellationToken cancellationToken)
    {
        var (request, unused) = ActionInput.Of(given, live.Find(cluster)?.Head.Topology);
        if (consent is { Allow: null, Accept: null })
            consent = new(ActionDefaults.AllowanceOf(request.Kind));
        var outlook = Outlook.Harmless;
        if (request.Kind is OperationKind.RunCheck or OperationKind.SelfTest)
            return new(consent.Mistake is { } mistake ? new(null, mistake) : await StartAsync(), Outlook.Harmless); // they only look

        // Other actions may wait for their obstacle to end, but out-of-service would stop halfway.
        var needsClearWay = consent.LimitsEffects || request.Kind == OperationKind.OutOfService;
        return await AdmitAsync(cluster, consent, async (there, cancel) => outlook = await ActionOutlookAsync(there, request, cancel),
            async _ => needsClearWay && actions.ObstacleTo(cluster, request) is { } obstacle
                ? Answers.Not<ClusterOperation>(Codes.Conflict, obstacle)
                : await StartAsync(),
            cancellationToken);

        async Task<Answer<ClusterOperation>> StartAsync() =>
            (await actions.StartAsync(actor, cluster, request, consent, outlook.Impacts, cancellationToken))
            .As(started => started with { Findings = [.. unused.Select(warning => warning.Message), .. started.Findings] });
    }

    /// <summary>A drill has a prediction of its own, and its interruptions are what the caller asks for.</summary>
    public Task<Answer<ClusterOperation>> DrillAsync(Actor actor, string cluster, DrillPlan plan, CancellationToken cancellationToken) =>
        InTurnAsync(cluster, () => drills.StartAsync(actor, cluster, plan, cancellationToken), cancellationToken);

    public Task<Answer<bool>> DeleteAsync(Actor actor, string cluster, string etag, bool force, CancellationToken cancellationToken) =>
        InTurnAsync(cluster, () => topologies.DeleteAsync(actor, cluster, etag, force, cancellationToken), cancellationToken);

    /// <summary>For a request without a plan. It checks its own preconditions, which hold until its turn ends.</summary>
    internal async Task<Answer<T>> InTurnAsync<T>(string cluster, Func<Task<Answer<T>>> act, CancellationToken cancellationToken) =>
        (await AdmitAsync(cluster, new(Allowance.Stop), (_, _) => Task.FromResult(Outlook.Harmless), _ => act(), cancellationToken)).Answer;

    /// <summary>Whoever cancels a rollout asks for the end of all that it has started, so that needs no further consent.</summary>
    public Task<Admitted<ClusterOperation>> CancelAsync(
        Actor actor, string cluster, Guid operation, Consent consent, CancellationToken cancellationToken) =>
        AdmitAsync(cluster, consent with { Allow = consent.Allow ?? Allowance.Stop },
            (there, cancel) => plans.CancelOutlookAsync(there, operation, cancel), async there =>
        {
            var asked = await runner.CancelAsync(actor, cluster, operation, cancellationToken);
            // The portal that runs a rollout commits its rollback. The next request must be planned from that.
            var until = time.GetUtcNow() + LongestRollback;
            while (asked.Value?.Kind == OperationKind.Apply && there.Head.Trial is not null && time.GetUtcNow() < until)
                await Task.Delay(LookEvery, time, CancellationToken.None);
            return asked;
        }, cancellationToken);

    private async Task<Outlook> ActionOutlookAsync(LiveCluster cluster, OperationRequest request, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        while (Forecast.IsForAgents(request) && time.GetElapsedTime(began) < Situation.LongestDelivery
            && (await situations.OfAsync(cluster, cancellationToken)).IsDelivering)
            await Task.Delay(LookEvery, time, cancellationToken);
        return await plans.For(cluster).OutlookAsync(request, cancellationToken);
    }

    private async Task<Admitted<T>> ChangeAsync<T>(
        TopologyEdit edit, Consent consent, Func<Task<Answer<T>>> save, CancellationToken cancellationToken)
        where T : class
    {
        var prepared = await topologies.PrepareAsync(edit, cancellationToken);
        if (prepared.Value is not var (cluster, draft))
            return new(new(null, prepared.Error), Outlook.Harmless);
        if (consent is { Allow: not Allowance.Stop, Accept: null }
            && await OutdatedExport.RefusalAsync(revisions, cluster.Head, edit, draft, cancellationToken) is { } outdated)
            return new(new(null, outdated), Outlook.Harmless);
        // The nodes' checks can take seconds, and do not depend on other requests.
        var review = consent.AllowsAll ? DraftReview.None : await plans.For(cluster).ReviewAsync(draft, cancellationToken);
        var before = cluster.Head;
        var status = cluster.Snapshots.Now;
        var admitted = await AdmitAsync(edit.Cluster, consent,
            (there, cancel) => there.Head.ETag == edit.ETag
                ? plans.For(there).OutlookAsync(draft, review, cancel)
                : Task.FromResult(Outlook.Harmless), // the save answers that it is outdated
            there =>
            {
                before = there.Head;
                status = there.Snapshots.Now;
                return save();
            }, cancellationToken);
        var after = cluster.Head;
        var isNew = admitted.Answer.Value is RevisionInfo saved && saved.Number == after.Revision.Number && after.ETag != before.ETag;
        if (isNew && before.Trial is null && admitted.Outlook is { } outlook && MayBeUndone(edit, consent, outlook))
            watch.Begin(new(before, after, edit.By.Name, status, outlook, review.Problems));
        return admitted;
    }

    /// <summary>Not a rollback, nor a consented stop: after a false alarm, its undo would start what must stay off.</summary>
    private static bool MayBeUndone(TopologyEdit edit, Consent consent, Outlook outlook) =>
        edit.Restores is null && consent is { Allow: not Allowance.Stop, NamedStop: null }
        && Allowance.NeededFor(outlook.Impacts) != Allowance.Stop;

    private async Task<Admitted<T>> AdmitAsync<T>(
        string name, Consent consent, Func<LiveCluster, CancellationToken, Task<Outlook>> predict,
        Func<LiveCluster, Task<Answer<T>>> act, CancellationToken cancellationToken)
    {
        if (consent.Mistake is { } mistake)
            return new(new(default, mistake), Outlook.Harmless);
        if (live.Find(name) is not { } cluster)
            return new(Answers.NoCluster<T>(name), Outlook.Harmless);
        await using var turn =
            await turns.TakeAsync(cluster.Head.Id, consent.IsStrict ? LongestWait : LongestWaitToWarn, cancellationToken);
        if (turn is null && consent.IsStrict)
        {
            return new(Answers.Not<T>(Codes.Conflict,
                $"Nothing was changed, because other requests have kept the cluster busy for {LongestWait.TotalSeconds:0} s. Try again."),
                Outlook.Harmless);
        }

        if (turn is { IsShared: true })
            await CatchUpAsync(cluster, cancellationToken);
        var outlook = consent.IsStrict
            ? await predict(cluster, cancellationToken)
            : await TryAsync(cancel => predict(cluster, cancel), Consent.LongestPrediction(!consent.AllowsAll), cancellationToken);
        return new(outlook is not null && consent.Refusal(outlook) is { } refusal ? new(default, refusal) : await act(cluster), outlook);
    }

    /// <summary>The notification of what another portal has admitted may still be on its way.</summary>
    private async Task CatchUpAsync(LiveCluster cluster, CancellationToken cancellationToken)
    {
        try
        {
            if ((await revisions.VersionAsync(cluster.Head.Name, cancellationToken))?.Version > cluster.Head.Version)
                await loader.ReadClustersAsync(cluster.Head.Id, CancellationToken.None);
            await runner.ReadAsync([cluster.Head.Id], cancellationToken);
        }
        catch (Exception e) when (Database.IsAway(e))
        {
            // Memory is the best there is.
        }
    }

    /// <summary>A prediction that fails or takes long must not keep an operator from acting. Null: it gave no result.</summary>
    private async Task<Outlook?> TryAsync(Func<CancellationToken, Task<Outlook>> predict, TimeSpan longest, CancellationToken aborted)
    {
        using var limit = new CancellationTokenSource(longest, time);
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

    [LoggerMessage(LogLevel.Warning, "The impact of a request could not be predicted in time, so it goes on unchecked")]
    private static partial void NotPredicted(ILogger log, Exception? e);
}
