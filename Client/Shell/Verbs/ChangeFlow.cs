using System.CommandLine;
using System.Text.Json.Nodes;
using ClusterPortal.Client.Shell.Edits;
using ClusterPortal.Client.Shell.Errors;
using ClusterPortal.Client.Shell.Files;
using ClusterPortal.Client.Shell.Output;
using ClusterPortal.Client.Shell.Views;
using ClusterPortal.Shared.Contracts;
using ClusterPortal.Shared.Status.Changes;

namespace ClusterPortal.Client.Shell.Verbs;

/// <summary>One change of the topology, through a portal or on a node: its plan, the user's consent, its result and the wait.</summary>
internal sealed class ChangeFlow(ParseResult args, IChangeBackEnd backEnd, IClusterReader reader, CancellationToken cancel) : IEditTarget
{
    private readonly PlanDialog _dialog = new(args, cancel);

    /// <summary>plan and apply.</summary>
    public async Task ApplyAsync()
    {
        var file = TopologyFile.Read(args.GetRequiredValue(Flags.File));
        var change = await backEnd.PlanFileAsync(file);
        if (!ChangeVerbs.IsDryRun(args))
        {
            await SaveAsync(change, Terminal.Line);
            return;
        }

        Show(change, "matches the file", $"apply would {(change.IsNew ? "create" : "change")} {change.Cluster}:");
        if (args.GetValue(Flags.CheckPlan) && (change.IsNew || change.Plan.Plan.Changes.Count > 0))
            throw new CliException(ExitCode.WouldChange, $"{change.Cluster} does not match {file.Path}.");
    }

    public Task<Draft> DraftAsync() => backEnd.DraftAsync();

    public async Task EditAsync(Action<Draft> edit)
    {
        GroupGoal? goal = null;
        var change = await backEnd.PlanEditAsync(draft =>
        {
            edit(draft);
            goal = draft.Goal;
        });
        if (ChangeVerbs.IsDryRun(args))
            Show(change, "has these settings already");
        else
            await SaveAsync(change, Terminal.Line, goal);
    }

    public async Task RollbackAsync()
    {
        var number = args.GetValue(ChangeVerbs.RollbackRevision);
        var change = await RevisionVerbs.ReadAsync(number, reader, () => backEnd.PlanRollbackAsync(number));
        if (ChangeVerbs.IsDryRun(args))
            Show(change, $"matches revision {change.Restores}");
        else
            await SaveAsync(change, Terminal.Note);
    }

    private void Show(PlannedChange change, string unchanged, params string[] heading) => _dialog.Show(change.Plan,
        change.Plan.Plan.Changes.Count == 0
            ? [$"No changes: {change.Cluster} {unchanged}."]
            : [.. heading, .. PlanView.Lines(change.Plan, _dialog.ShowsAllWarnings)]);

    /// <param name="print">Takes the details of the plan. It is standard error for a command whose standard output is one line.</param>
    private async Task SaveAsync(PlannedChange change, Action<string> print, GroupGoal? goal = null)
    {
        var accepted = change.Plan;
        var saved = await _dialog.StartAsync(change, (plan, approval) =>
        {
            accepted = plan;
            return ApproveAsync(plan, approval, print, isEdit: !change.IsNew && plan.Plan.Changes.Count > 0);
        });
        if (saved.StagedRollout is { } rollout)
            await new OperationFollower(args, rollout, cancel).FollowAsync();
        else
            Report(change, saved);
        foreach (var warning in saved.Warnings)
            Terminal.Note("warning: " + warning);

        if (change.IsNew)
            Terminal.Note(ChangeWait.NotEnrolled);
        else if (!args.GetValue(Flags.NoWait))
            await new ChangeWait(saved, accepted.Plan, new(args.GetValue(Flags.Timeout), cancel)).UntilMetAsync(goal);
        else if (saved.StagedRollout is null && (saved.IsChanged || goal is not null))
            Terminal.Note($"{CommandWait.Skipped} See status.");
        saved.RememberFile();
    }

    /// <summary>The impacts come last, next to the question.</summary>
    /// <param name="isEdit">It alters a cluster that exists.</param>
    private async Task ApproveAsync(ShownPlan plan, Approval approval, Action<string> print, bool isEdit)
    {
        foreach (var line in isEdit && _dialog.Printer.IsTable ? PlanView.Details(plan.Plan, _dialog.ShowsAllWarnings) : [])
            print(line);
        _dialog.Warn(plan);
        if (isEdit)
            await approval.ObtainAsync(plan);
        if (plan.Plan.Problems.Any(problem => problem.Code is TopologyPlan.DuplicateCluster or EventKind.RevisionRolledBack))
            await approval.AskAsync();
    }

    private void Report(PlannedChange change, SavedChange saved)
    {
        var result = saved.IsChanged ? "changed" : "unchanged";
        if (change.IsNew)
            result = "created";
        _dialog.Printer.Print(
            new JsonObject { ["cluster"] = change.Cluster, ["result"] = result, ["revision"] = saved.Revision },
            () => [ChangeVerbs.ResultLine(change.Cluster, result, saved.Revision)]);
    }
}
