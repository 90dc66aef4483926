using ClusterPortal.Client.Shell.Portal;
using ClusterPortal.Client.Shell.Verbs;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status;
using ClusterPortal.Shared.Topology;

namespace ClusterPortal.Client.Shell.PortalCommands;

/// <summary>Has a portal save the next revision of a cluster.</summary>
/// <param name="current">The cluster as it was read before the plan, so that a change by someone else is never overwritten.</param>
internal sealed class PortalSave(Session session, PortalAnswer current)
{
    private readonly string _path = Session.PathOf($"{current.Json["name"]}");

    /// <value>Is told the new revision, unless a staged rollout takes it back.</value>
    public Action<ExportStamp?> Saved { get; init; } = _ => { };

    public bool IsRollback { get; init; }

    public SavedChange Unchanged()
    {
        Saved(ExportStamp.Parse(current.ETag));
        return new((long?)current.Json["revision"] ?? 0, IsChanged: false) { ReadStatusAsync = ReadStatusAsync };
    }

    /// <param name="route">Makes the path below the cluster's from the query.</param>
    public async Task<SavedChange> SendAsync(ShownPlan plan, HttpMethod method, Func<string, string> route)
    {
        var before = session.Args.GetValue(Flags.NoWait) ? null : await ReadStatusAsync();
        var answer = await Consent.SendAsync(session, plan, query => new(method, _path + route(query))
        {
            File = plan.File,
            Headers = [("If-Match", current.ETag), ("X-Change-Reason", session.Args.GetValue(Flags.Reason))],
        });
        var isTrial = Consent.IsTrial(session, plan);
        var revision = (long?)answer.Json[isTrial ? "revision" : "number"] ?? 0;
        var isChanged = isTrial || answer.ETag != current.ETag;
        var saved = new SavedChange(revision, isChanged) { Before = before, ReadStatusAsync = ReadStatusAsync };
        if (isTrial)
        {
            var rollout = Operations.Followed(session, _path, answer.Json);
            var stamp = await LaterChanges.TryStampOfAsync(session, _path, revision);
            return saved with { StagedRollout = rollout, RememberFile = () => Saved(stamp) };
        }

        Saved(ExportStamp.Parse(answer.ETag));
        session.Continues = $"Revision {revision} is saved.";
        return before is null ? saved : saved with { JudgeAsync = JudgeOf(ClusterView.Of(before), plan.Plan, revision) };
    }

    private Func<Task<ServiceVerdict>>? JudgeOf(ClusterView before, TopologyPlan plan, long revision)
    {
        var watch = new ServiceWatch(before, plan, revision);
        if (before.Reports.Count == 0 || !watch.IsNeeded)
            return null;
        var check = new ServiceCheck(session, _path, watch, revision, !IsRollback && session.Approval.MayUndo(plan));
        return () => check.LookAsync(ReadStatusAsync);
    }

    private async Task<ClusterStatus> ReadStatusAsync() => CliJson.Read<ClusterStatus>(await session.Portal.GetAsync(_path + "/status"));
}
